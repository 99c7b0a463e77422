package io.raftlog.trials.failover;

import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.audit.Findings;
import io.raftlog.harness.audit.Ledger;
import io.raftlog.trials.cluster.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/** Runs the steps of {@link KillNine} in order. Used by one thread. */
final class KillRounds {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** The number of records in each read at the end. */
  private static final int BATCH = 100;

  private final Console console;
  private final ProcessCluster processes;

  /** The total number of appends that the killed processes had reported before they died. */
  private final AtomicLong appendedBefore = new AtomicLong();

  KillRounds(Console console, ProcessCluster processes) {
    this.console = console;
    this.processes = processes;
  }

  KillReport run(int rounds) throws InterruptedException {
    console.say("three processes, each with a node and two producers that append without end");
    console.say("  in %s", processes.directory());
    processes.addresses().keySet().forEach(processes::start);
    awaitLoad();
    List<Long> failovers = console.during(this::progress, () -> killLeaders(rounds));
    console.say("load stopped, everything that was sent is acknowledged");
    processes.killAll();
    return verify(failovers);
  }

  private List<Long> killLeaders(int rounds) throws InterruptedException {
    List<Long> failovers = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      failovers.add(killLeader(round).toMillis());
    }
    stopLoad();
    return failovers;
  }

  private String progress() {
    long now = processes.nodes().stream().mapToLong(KillRounds::appended).sum();
    return String.format(Locale.ROOT, "%,d records appended", appendedBefore.get() + now);
  }

  private Duration killLeader(int round) throws InterruptedException {
    ChildProcess leader = processes.leader(LIMIT);
    long killNanos = System.nanoTime();
    processes.kill(leader);
    // This must come after the kill: appends that the survivors call from now on cannot have
    // reached the killed leader.
    processes.nodes().forEach(child -> child.command("mark " + round));
    processes.await(
        "an append after the kill",
        LIMIT,
        () ->
            processes.nodes().stream().anyMatch(child -> child.told(NodeProcess.MARKED) == round));
    Duration failover = since(killNanos);
    ChildProcess next = processes.leader(LIMIT);
    console.say(
        "round %d: killed %s (process %d), leader in term %d",
        round, leader.nodeId(), leader.pid(), leader.told(ProcessCluster.LEADS));
    console.say(
        "  next append acknowledged after %,d ms; %s leads in term %d",
        failover.toMillis(), next.nodeId(), next.told(ProcessCluster.LEADS));
    appendedBefore.addAndGet(appended(leader));
    long startNanos = System.nanoTime();
    processes.start(leader.nodeId());
    awaitLoad();
    console.say(
        "  %s started again and appends after %,d ms",
        leader.nodeId(), since(startNanos).toMillis());
    return failover;
  }

  private static long appended(ChildProcess child) {
    return Math.max(0, child.told(NodeProcess.APPENDED));
  }

  /**
   * Waits until every process has appended a new record. Its node then has the whole log up to that
   * record, because a record is acknowledged only when it can be read on the same node.
   */
  private void awaitLoad() throws InterruptedException {
    for (ChildProcess child : processes.nodes()) {
      long before = appended(child);
      processes.await(
          child.nodeId() + " to append something", LIMIT, () -> appended(child) > before);
    }
  }

  private void stopLoad() throws InterruptedException {
    for (ChildProcess child : processes.nodes()) {
      child.command("stop");
      processes.await(
          child.nodeId() + " to have all it sent acknowledged",
          LIMIT,
          () -> child.told(NodeProcess.STOPPED) == 1);
    }
  }

  private KillReport verify(List<Long> failovers) throws InterruptedException {
    console.say("killed all three at once; their directories are now opened in this process");
    List<Ledger> ledgers = ledgers();
    try (Cluster cluster = Cluster.start(processes.directory(), processes.addresses())) {
      Findings findings = new Verifier(console, ledgers, BATCH).verify(cluster);
      return new KillReport(
          failovers.size(),
          findings.records(),
          findings.lost(),
          findings.reordered(),
          findings.doubled(),
          failovers,
          findings.isClean() && ledgers.stream().allMatch(Ledger::isComplete));
    }
  }

  /**
   * Reads from the journals how many records each producer sent, and at which offsets they were
   * acknowledged.
   */
  private List<Ledger> ledgers() {
    List<Ledger> ledgers = new ArrayList<>();
    for (String nodeId : processes.addresses().keySet()) {
      for (String producerId : Load.producersOf(nodeId)) {
        try (ProducerJournal journal = ProducerJournal.open(processes.directory(), producerId)) {
          Ledger ledger = new Ledger(producerId, Load.sent(producerId, journal.sent()));
          journal.copyTo(ledger);
          ledgers.add(ledger);
        }
      }
    }
    return ledgers;
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
