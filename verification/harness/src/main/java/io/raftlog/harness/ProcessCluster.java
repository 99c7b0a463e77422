package io.raftlog.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The cluster of an end-to-end test, with each node in its own {@link ChildProcess}. Owned by the
 * test's main thread.
 */
public final class ProcessCluster {
  /** The time limit for each wait. It is generous, because the host may be busy. */
  public static final Duration LIMIT = Duration.ofMinutes(3);

  /** The name under which a process prints the term in which it leads. */
  public static final String LEADS = "leads";

  /** The steps of a test. They throw an exception when a check fails. */
  public interface Steps {
    void run() throws IOException, InterruptedException;
  }

  private final Class<?> program;
  private final JavaProcess jvm;
  private final Console console;
  private final Path directory;
  private final Map<String, String> addresses;
  private final Map<String, String> classPaths = new HashMap<>();
  private final Map<String, ChildProcess> nodes = new ConcurrentSkipListMap<>();

  /** Chooses a temporary directory, and addresses for the nodes n1, n2 and so on. */
  public ProcessCluster(String name, Class<?> program, int size, Console console) {
    this(Scratch.create(name + "-"), ChildProcess.JVM, program, size, console);
  }

  /** Creates a cluster that uses an existing directory and the given JVM settings. */
  public ProcessCluster(
      Path directory, JavaProcess jvm, Class<?> program, int size, Console console) {
    this.directory = directory;
    this.jvm = jvm;
    this.program = program;
    this.console = console;
    addresses =
        FreePorts.addressesFor(IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList());
  }

  /**
   * Runs a test, kills all processes, and returns whether the test passed. The directory is kept
   * only after a failure.
   */
  public boolean verify(Steps steps) {
    try {
      steps.run();
    } catch (RuntimeException | IOException | InterruptedException e) {
      e.printStackTrace();
      console.say("FAILED: %s", e instanceof TrialException ? String.valueOf(e.getMessage()) : e);
      console.say("NOT VERIFIED; what the processes stored and logged is kept in %s", directory);
      return false;
    } finally {
      killAll();
    }
    Scratch.delete(directory);
    console.say("verified; removed %s", directory);
    return true;
  }

  public Path directory() {
    return directory;
  }

  /** The transport's address of each node. */
  public Map<String, String> addresses() {
    return addresses;
  }

  /** A live view of the running processes, for any thread. */
  public Collection<ChildProcess> nodes() {
    return nodes.values();
  }

  /** The running process of a node. */
  public ChildProcess node(String id) {
    return Objects.requireNonNull(nodes.get(id), () -> "no process runs for " + id);
  }

  /** Sets the class path for a node's future starts, for example to run another raftlog version. */
  public void useClassPath(String id, String classPath) {
    classPaths.put(id, classPath);
  }

  /** Starts all nodes, and prints their HTTP addresses. */
  public void open() throws InterruptedException {
    console.say("starting %d nodes, each in a process of its own", addresses.size());
    startMissing();
    nodes.forEach(
        (id, node) -> console.say("%s serves http://127.0.0.1:%d", id, node.told("port")));
  }

  /** Starts the nodes that do not run, and waits until all are ready. */
  public void startMissing() throws InterruptedException {
    for (String id : addresses.keySet()) {
      if (!nodes.containsKey(id)) {
        start(id);
      }
    }
    await("all nodes to be ready", () -> least("ready") == 1);
  }

  /** Starts one node with all nodes as its members, and does not wait for it. */
  public ChildProcess start(String id) {
    return start(id, addresses);
  }

  /** Starts one node with these configured members, and does not wait for it. */
  public ChildProcess start(String id, Map<String, String> members) {
    String classPath = classPaths.getOrDefault(id, jvm.classPath());
    ChildProcess node =
        ChildProcess.start(program, jvm.withClassPath(classPath), id, directory, members);
    nodes.put(id, node);
    return node;
  }

  public void kill(ChildProcess node) {
    node.kill();
    nodes.remove(node.nodeId());
  }

  public void killAll() {
    nodes.values().forEach(this::kill);
  }

  public ChildProcess leader() throws InterruptedException {
    return leader(LIMIT);
  }

  /**
   * Waits for a leader. If several nodes claim to lead, returns the node with the highest term,
   * because a deposed leader may not have noticed yet.
   */
  public ChildProcess leader(Duration limit) throws InterruptedException {
    return Waiting.forValue(
        "a leader",
        limit,
        () ->
            nodes.values().stream()
                .filter(node -> node.isAlive() && node.told(LEADS) > 0)
                .max(Comparator.comparingLong(node -> node.told(LEADS))));
  }

  /**
   * Checks that the state machines of all nodes have the same checksum. The state must not change
   * meanwhile. Call this only once, because a second call could see the earlier checksums.
   */
  public void checkStates() throws InterruptedException {
    nodes.values().forEach(node -> node.command("checksum"));
    await("the checksums", () -> least("checksum") >= 0);
    List<Long> checksums = nodes.values().stream().map(node -> node.told("checksum")).toList();
    TrialException.unless(
        Set.copyOf(checksums).size() == 1, "the states differ, with checksums " + checksums);
    console.say(
        "all %d nodes have the same state, with checksum %08x", checksums.size(), checksums.get(0));
  }

  /** The minimum, over all processes, of the last number printed under a name. */
  public long least(String name) {
    return nodes.values().stream().mapToLong(node -> node.told(name)).min().orElseThrow();
  }

  public void await(String what, BooleanSupplier condition) throws InterruptedException {
    await(what, LIMIT, condition);
  }

  /** Waits for a condition. Fails if a process exits, or if a state machine stops or diverges. */
  public void await(String what, Duration limit, BooleanSupplier condition)
      throws InterruptedException {
    Waiting.until(
        what,
        limit,
        () -> {
          for (ChildProcess node : nodes.values()) {
            node.mustLive();
            TrialException.unless(
                node.told("faulty") < 0,
                "the machine of " + node.nodeId() + " has stopped or differs");
          }
          return condition.getAsBoolean();
        });
  }
}
