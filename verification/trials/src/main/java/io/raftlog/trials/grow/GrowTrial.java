package io.raftlog.trials.grow;

import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * An end-to-end test of membership changes under load. It grows a cluster from one process to five,
 * shrinks it to three, and then replaces those three. Until it is removed, each member appends to a
 * statically configured log and to a log created at runtime. No append may fail, and the final
 * members must store every record exactly once. Owned by the main thread.
 */
public final class GrowTrial {
  private static final int NODES = 8;
  private static final int APPENDS_PER_STEP = 10;

  private final Console console;
  private final ProcessCluster cluster;

  /** All processes that were started, including those that have ended. */
  private final Map<String, ChildProcess> processes = new TreeMap<>();

  private final NavigableSet<String> members = new TreeSet<>();
  private long commands;

  GrowTrial(Console console) {
    this.console = console;
    cluster = new ProcessCluster("grow", GrowProcess.class, NODES, console);
  }

  /** Runs the test. The system property {@code data} is the parent of its temporary directory. */
  public static void main(String[] arguments) {
    System.exit(new GrowTrial(Console.standard()).run() ? 0 : 1);
  }

  /** Returns whether everything was verified. */
  boolean run() {
    return cluster.verify(this::steps);
  }

  private void steps() throws InterruptedException {
    start("n1", "n1");
    call("n1", "create");
    joined("n1");
    awaitAppends("n1 runs alone");
    for (String id : List.of("n2", "n3", "n4", "n5")) {
      add(id);
    }
    remove("n1", "n1");
    remove("n2", "n5");
    replace("n3", "n6");
    replace("n4", "n7");
    replace("n5", "n8");
    for (String command : List.of("stop", "count")) {
      for (String id : members) {
        call(id, command);
      }
    }
    GrowProcess.LOGS.forEach(this::check);
  }

  private void add(String id) throws InterruptedException {
    start(id, members.last());
    long millis = call(members.first(), "add " + id + " " + address(id));
    joined(id);
    awaitAppends("added " + id + " in " + millis + " ms");
  }

  private void remove(String id, String through) throws InterruptedException {
    call(id, "stop");
    long millis = call(through, "remove " + id);
    left(id);
    awaitAppends("removed " + id + " in " + millis + " ms");
  }

  private void replace(String old, String id) throws InterruptedException {
    start(id, old);
    call(old, "stop");
    long millis = call(members.last(), "replace " + old + " " + id + " " + address(id));
    left(old);
    joined(id);
    awaitAppends("replaced " + old + " by " + id + " in " + millis + " ms");
  }

  /** Starts a node that knows only itself and one member. */
  private void start(String id, String known) throws InterruptedException {
    Map<String, String> configured = new TreeMap<>(cluster.addresses());
    configured.keySet().retainAll(List.of(id, known));
    processes.put(id, cluster.start(id, configured));
    cluster.await("the start of " + id, () -> process(id).told("done") == 0);
  }

  private void joined(String id) throws InterruptedException {
    members.add(id);
    call(id, "append");
  }

  private void left(String id) throws InterruptedException {
    members.remove(id);
    call(id, "await-removal");
    cluster.kill(process(id));
  }

  /** Waits until a node has executed a command, and returns how many milliseconds that took. */
  private long call(String id, String command) throws InterruptedException {
    long beganNanos = System.nanoTime();
    long number = ++commands;
    process(id).command(number + " " + command);
    cluster.await(command + " on " + id, () -> process(id).told("done") == number);
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
  }

  private void awaitAppends(String step) throws InterruptedException {
    String voters = String.join(",", members);
    call(members.last(), "await-voters " + voters);
    long records = 0;
    for (String log : GrowProcess.LOGS) {
      String name = log + ".appended";
      long before = cluster.least(name);
      cluster.await("appends to " + log, () -> cluster.least(name) >= before + APPENDS_PER_STEP);
      records += told(name).sum();
    }
    console.say("%-32s voters %-15s %,7d records", step, voters, records);
  }

  private void check(String log) {
    long records = told(log + ".appended").sum();
    long checksum = process(members.first()).told(log + ".checksum");
    for (String id : members) {
      ChildProcess node = process(id);
      processes.forEach(
          (producer, process) ->
              expect(node, log + ".of." + producer, process.told(log + ".appended")));
      expect(node, log + ".end", records);
      expect(node, log + ".checksum", checksum);
    }
    console.say(
        "log \"%s\": %s have all %,d records once; no append failed, the slowest took %d ms",
        log, members, records, told(log + ".slowest").max().orElseThrow());
  }

  private static void expect(ChildProcess node, String name, long expected) {
    TrialException.unless(
        node.told(name) == expected,
        name + " is " + node.told(name) + " on " + node.nodeId() + ", expected " + expected);
  }

  private LongStream told(String name) {
    return processes.values().stream().mapToLong(process -> process.told(name));
  }

  private ChildProcess process(String id) {
    return Objects.requireNonNull(processes.get(id));
  }

  private String address(String id) {
    return Objects.requireNonNull(cluster.addresses().get(id));
  }
}
