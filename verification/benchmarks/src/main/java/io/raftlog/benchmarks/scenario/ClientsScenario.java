package io.raftlog.benchmarks.scenario;

import io.raftlog.Consistency;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.StartAt;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.JavaProcess;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures clients of three members that run in separate processes. It reports what idle clients
 * cost the member that serves them, and how long appends stall when that member is killed.
 */
public final class ClientsScenario implements Scenario {
  private static final int IDLE_CLIENTS = 1_000;

  /** How many clients connect at a time. */
  private static final int CONNECTING = 8;

  private static final int PAYLOAD_BYTES = 1_024;
  private static final int APPENDS_BEFORE_A_KILL = 200;

  /**
   * The maximum number of attempts to connect to a specific member. Retries are needed because a
   * client picks its first member at random.
   */
  private static final int MAX_DIALS = 100;

  private static final double PERCENT = 100;
  private static final double MEBIBYTE = 1 << 20;

  private final int idleClients;

  /** Creates the scenario with a thousand idle clients. */
  public ClientsScenario() {
    this(IDLE_CLIENTS);
  }

  ClientsScenario(int idleClients) {
    this.idleClients = idleClients;
  }

  @Override
  public List<Observation> run(Setting setting) throws InterruptedException {
    Run run = new Run(setting);
    try {
      run.start(List.copyOf(run.endpoints.keySet()));
      return List.of(run.idle(1), run.idle(idleClients), run.kills(false), run.kills(true));
    } finally {
      run.cluster.killAll();
    }
  }

  /** The members' processes. Owned by the scenario's thread. */
  private static final class Run {
    private final Setting setting;
    private final ProcessCluster cluster;
    private final Map<String, String> endpoints;
    private long commands;

    Run(Setting setting) {
      this.setting = setting;
      JavaProcess jvm = JavaProcess.PLAIN.withNativeAccess().with("-Xmx512m");
      cluster =
          new ProcessCluster(
              setting.directory(),
              jvm,
              ServingMember.class,
              Contender.REPLICAS,
              Console.standard());
      endpoints = FreePorts.addressesFor(List.copyOf(cluster.addresses().keySet()));
    }

    void start(List<String> members) throws InterruptedException {
      members.forEach(cluster::start);
      for (String member : members) {
        ask(member, "serve " + endpoint(member));
      }
    }

    private String endpoint(String member) {
      return Objects.requireNonNull(endpoints.get(member));
    }

    private ChildProcess ask(String member, String command) throws InterruptedException {
      ChildProcess process = cluster.node(member);
      long number = ++commands;
      process.command(number + " " + command);
      cluster.await(member + " to answer " + command, () -> process.told("done") == number);
      return process;
    }

    /**
     * Measures the leader while it serves {@code count} idle subscribers. One record before the
     * idle period and one after it verify that all subscriptions work.
     */
    Observation idle(int count) throws InterruptedException {
      String member = member(true);
      List<RaftLogClient> clients = new ArrayList<>();
      AtomicInteger delivered = new AtomicInteger();
      try {
        clients.add(RaftLogNodes.connect(endpoint(member)));
        RaftLog first = clients.get(0).log(LocalCluster.LOG);
        Producer producer = first.producer("idle").join();
        StartAt end = StartAt.offset(first.endOffset(Consistency.LINEARIZABLE).join());
        first.subscribe(end, record -> delivered.incrementAndGet());
        for (int i = 1; i < count; i++) {
          cluster.await("a client to connect", clients.get(Math.max(0, i - CONNECTING))::isReady);
          clients.add(RaftLogNodes.connect(endpoint(member)));
          clients.get(i).log(LocalCluster.LOG).subscribe(end, any -> delivered.incrementAndGet());
        }
        producer.append(new byte[PAYLOAD_BYTES]).join();
        cluster.await("the first record", () -> delivered.get() == count);
        FigureMap figures =
            measure(member, count == 1 ? setting.warmUp().dividedBy(4) : setting.warmUp());
        producer.append(new byte[PAYLOAD_BYTES]).join();
        cluster.await("the second record", () -> delivered.get() == 2 * count);
        return setting.observed(
            "the leader with %,d idle %s".formatted(count, count == 1 ? "client" : "clients"),
            figures);
      } finally {
        clients.parallelStream().forEach(RaftLogClient::close);
      }
    }

    private FigureMap measure(String member, Duration warmUp) throws InterruptedException {
      Thread.sleep(warmUp.toMillis());
      ChildProcess process = ask(member, "time");
      long fromNanos = process.told("nanos");
      long fromCpuNanos = process.told("cpuNanos");
      Thread.sleep(setting.duration().toMillis());
      ask(member, "time");
      ask(member, "memory");
      FigureMap figures =
          new FigureMap()
              .put(
                  "% of one core",
                  PERCENT
                      * (process.told("cpuNanos") - fromCpuNanos)
                      / (process.told("nanos") - fromNanos))
              .put("heap MiB", process.told("heapBytes") / MEBIBYTE);
      long residentBytes = process.told("residentBytes");
      return residentBytes < 0 ? figures : figures.put("resident MiB", residentBytes / MEBIBYTE);
    }

    Observation kills(boolean ofLeader) throws InterruptedException {
      long[] nanos = new long[setting.kills()];
      for (int i = 0; i < nanos.length; i++) {
        String member = member(ofLeader);
        try (RaftLogClient client = clientOf(member)) {
          nanos[i] = killUnder(client.log(LocalCluster.LOG), member);
        }
        start(List.of(member));
      }
      Arrays.sort(nanos);
      return setting.observed(
          "`kill -9` of the serving " + (ofLeader ? "leader" : "follower"),
          new FigureMap()
              .put("kills", nanos.length)
              .put(
                  "median pause ms",
                  FigureMap.millis((nanos[(nanos.length - 1) / 2] + nanos[nanos.length / 2]) / 2))
              .put("longest pause ms", FigureMap.millis(nanos[nanos.length - 1])));
    }

    /** Returns the time from the kill until an append that was called after it is acknowledged. */
    private long killUnder(RaftLog log, String member) {
      Producer producer = log.producer("load").join();
      long before = log.endOffset(Consistency.LINEARIZABLE).join();
      byte[] payload = new byte[PAYLOAD_BYTES];
      for (int i = 0; i < APPENDS_BEFORE_A_KILL; i++) {
        producer.append(payload).join();
      }
      CompletableFuture<?> inFlight = producer.append(payload);
      long fromNanos = System.nanoTime();
      cluster.kill(cluster.node(member));
      producer.append(payload).join();
      long nanos = System.nanoTime() - fromNanos;
      inFlight.join();
      long added = log.endOffset(Consistency.LINEARIZABLE).join() - before;
      TrialException.unless(
          added == APPENDS_BEFORE_A_KILL + 2,
          "a record was lost or doubled: the log grew by " + added);
      return nanos;
    }

    private String member(boolean leading) throws InterruptedException {
      try (RaftLogClient client = connectToAny()) {
        RaftLog log = client.log(LocalCluster.LOG);
        String leader =
            Waiting.forValue("a leader", Contender.LEADER_LIMIT, () -> log.status().leader())
                .value();
        return endpoints.keySet().stream()
            .filter(id -> id.equals(leader) == leading)
            .findFirst()
            .orElseThrow();
      }
    }

    /** Starts a client that knows all members, and is currently connected to {@code member}. */
    private RaftLogClient clientOf(String member) throws InterruptedException {
      for (int i = 0; i < MAX_DIALS; i++) {
        RaftLogClient client = connectToAny();
        if (Waiting.forValue("a member", Contender.LEADER_LIMIT, client::member)
            .value()
            .equals(member)) {
          return client;
        }
        client.close();
      }
      throw new TrialException(member + " serves no client");
    }

    private RaftLogClient connectToAny() {
      return RaftLogNodes.connect(String.join(",", endpoints.values()));
    }
  }
}
