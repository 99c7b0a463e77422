package io.raftlog.jepsen;

import io.raftlog.jepsen.client.FinalReads;
import io.raftlog.jepsen.client.Workload;
import io.raftlog.jepsen.cluster.Cluster;
import io.raftlog.jepsen.cluster.Topology;
import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.HistoryWriter;
import io.raftlog.jepsen.nemesis.Fault;
import io.raftlog.jepsen.nemesis.Nemesis;
import io.raftlog.jepsen.node.GroupConsumer;
import io.raftlog.jepsen.node.NodeMain;
import io.raftlog.jepsen.node.Registers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Performs one run: starts the cluster, the clients and the nemesis. Leaves a folder with the
 * history and the nodes' logs.
 */
final class Run {
  /** The name of the history's file. */
  static final String HISTORY = "history.jsonl";

  /** How long clients may take to complete their operations after the last fault. */
  private static final long DRAIN_SECONDS = 90;

  private static final long FINAL_READ_SECONDS = 120;

  /** Part of the line that a node logs when it has installed a snapshot. */
  private static final String INSTALLED = "continues from a snapshot";

  private final Options options;

  Run(Options options) {
    this.options = options;
  }

  void run() throws IOException, InterruptedException {
    Path folder = Files.createDirectories(options.folder());
    Files.writeString(folder.resolve("command.txt"), options.command() + "\n");
    List<Path> mutated = Mutation.compile(options.mutant(), options.sources(), folder);
    System.out.println("starting " + options.nodes() + " nodes, in " + folder);
    try (HistoryWriter history = new HistoryWriter(folder.resolve(HISTORY));
        Cluster cluster =
            Cluster.start(
                options.nodes(),
                options.clients(),
                0,
                options.base(),
                options.subnet(),
                mutated,
                options.disk(),
                folder,
                topology -> write(history, topology))) {
      Thread cleaner = new Thread(() -> cleanUp(cluster), "clean-up");
      Runtime.getRuntime().addShutdownHook(cleaner);
      cluster.capabilities().missing().forEach(System.out::println);
      if (options.retentionKib() > 0) {
        startTrimming(cluster, history);
      }
      strike(cluster, history);
      countSnapshots(cluster, history);
      Runtime.getRuntime().removeShutdownHook(cleaner);
    }
  }

  /** Creates the subscriptions first, so that every record is delivered before it is trimmed. */
  private void startTrimming(Cluster cluster, HistoryWriter history) throws InterruptedException {
    for (String subscription : Workload.SUBSCRIPTIONS) {
      require(cluster, "claim " + subscription);
    }
    if (options.workloads().contains(Workload.GROUP)) {
      require(cluster, "claim " + GroupConsumer.GROUP);
    }
    history.nemesis(Event.RETENTION, "", options.retentionKib() + " KiB");
    require(cluster, "retain " + options.retentionKib() * 1024L);
  }

  private static void require(Cluster cluster, String request) throws InterruptedException {
    if (!cluster.askAny(request)) {
      throw new IllegalStateException("no node executed " + request);
    }
  }

  private void countSnapshots(Cluster cluster, HistoryWriter history) throws IOException {
    for (String node : cluster.containers()) {
      Path log = options.folder().resolve("nodes").resolve(node + ".log");
      history.nemesis(Event.SNAPSHOTS, "", countLines(log, INSTALLED, "log=" + NodeMain.LOG_ID));
      history.nemesis(Event.LOADS, "", countLines(log, Registers.LOADED));
    }
  }

  private static String countLines(Path file, String... parts) throws IOException {
    try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
      return String.valueOf(
          lines.filter(line -> Stream.of(parts).allMatch(line::contains)).count());
    }
  }

  private void strike(Cluster cluster, HistoryWriter history) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(options.seed());
    Nemesis nemesis = new Nemesis(cluster, history, random.split(), options.faults());
    System.out.println(
        "nemesis: " + nemesis.faults().stream().map(Fault::label).collect(Collectors.joining(" ")));
    Workload.Running clients =
        new Workload.Running(
            options.workloads(),
            new Workload.Setting(
                random.split(),
                history,
                cluster,
                cluster.members(),
                options.rate(),
                options.rate() / 2.0));
    history.nemesis(Event.WORKLOAD, "", "begins");
    try (Progress progress = Progress.start(history, nemesis, options.seconds())) {
      nemesis.run(options.seconds(), options.members());
      progress.say("draining");
      List<String> left =
          clients.drain(DRAIN_SECONDS, () -> history.nemesis(Event.PRODUCED, "", ""));
      history.nemesis(Event.WORKLOAD, "", "ends");
      left.forEach(client -> history.nemesis(Event.UNRESOLVED, "", client));
      progress.say("reading every node");
    }
    // The start offset must not move while the nodes are compared.
    if (options.retentionKib() > 0 && !cluster.askAny("retain " + Long.MAX_VALUE)) {
      history.nemesis(Event.UNRESOLVED, "", "changeRetention");
    }
    nemesis.checkNodes();
    readNodes(cluster, history);
    nemesis.checkNodes();
  }

  private void readNodes(Cluster cluster, HistoryWriter history) throws InterruptedException {
    FinalReads reads = new FinalReads(history, cluster);
    for (String node : cluster.nodes()) {
      if (!reads.read(node, FINAL_READ_SECONDS)) {
        history.nemesis(Event.NOT_READ, "", node);
        continue;
      }
      if (options.workloads().contains(Workload.CREATE)
          && !reads.readCreatedLogs(node, FINAL_READ_SECONDS)) {
        history.nemesis(Event.NOT_READ, "", "the created logs of " + node);
      }
      if (options.workloads().contains(Workload.MACHINE)
          && !reads.readMachine(node, FINAL_READ_SECONDS)) {
        history.nemesis(Event.NOT_READ, "", "the state machine of " + node);
      }
    }
    for (String client : cluster.clients()) {
      if (!reads.read(client, FINAL_READ_SECONDS)) {
        history.nemesis(Event.NOT_READ, "", client);
      }
    }
  }

  private static void write(HistoryWriter history, Topology topology) {
    history.state(
        List.copyOf(topology.up()),
        topology.cut().stream().map(Topology.Direction::toString).toList(),
        topology.majorityCanTalk());
  }

  /** Runs as a shutdown hook if the harness is ended early: removes the containers. */
  private static void cleanUp(Cluster cluster) {
    try {
      cluster.close();
    } catch (IOException | RuntimeException e) {
      System.err.println("not everything could be removed: " + e);
    }
  }
}
