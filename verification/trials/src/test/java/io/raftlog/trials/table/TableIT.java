package io.raftlog.trials.table;

import static io.raftlog.trials.table.CandidateMain.CLIENT;
import static io.raftlog.trials.table.CandidateMain.COUNTER;
import static io.raftlog.trials.table.CandidateMain.EXECUTED;
import static io.raftlog.trials.table.CandidateMain.INCREMENTED_AT;
import static io.raftlog.trials.table.CandidateMain.LEASE;
import static io.raftlog.trials.table.CandidateMain.LED_AT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.harness.Console;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.ProcessCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Runs a table on three members and a client, each in its own process with Netty, and with RocksDB
 * on the members. Each kind of fault hits the client while it owns the election, a member while it
 * owns the election, and the log's leader.
 */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "compares System.nanoTime across processes")
class TableIT {
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
  private static final List<String> CANDIDATES = List.of("n1", "n2", "n3", CLIENT);

  private enum Fault {
    KILL,
    PAUSE,
    PARTITION
  }

  private final Console console = Console.standard();
  private final ProcessCluster cluster =
      new ProcessCluster("table", CandidateMain.class, MEMBERS.size(), console);
  private final Map<String, String> endpoints = FreePorts.addressesFor(MEMBERS);
  private long commands;

  @Test
  void shouldKeepTermsExclusiveAndTheCounterExactThroughKillsPausesAndPartitions() {
    assertThat(cluster.verify(this::runAndCheck))
        .as("see the logs in %s", cluster.directory())
        .isTrue();
  }

  private void runAndCheck() throws IOException, InterruptedException {
    start(CANDIDATES);
    for (Fault fault : Fault.values()) {
      survive(fault, makeOwner(CLIENT));
      String follower = allExcept(cluster.leader().nodeId()).get(0);
      survive(fault, makeOwner(follower));
      survive(fault, cluster.leader().nodeId());
    }
    send(CANDIDATES, "stop-counting");
    send(CANDIDATES, "read");
    long total = cluster.node(CLIENT).told(COUNTER);
    assertThat(cluster.nodes()).extracting(node -> node.told(COUNTER)).containsOnly(total);
    cluster.killAll();

    History history = new History(cluster.directory());
    List<String> owners = history.checkTerms();
    assertThat(owners)
        .hasSizeGreaterThan(2 * Fault.values().length)
        .anyMatch(owner -> owner.startsWith(CLIENT));
    history.checkCounter(total);
    console.say("checked %d terms and %d increments", owners.size(), total);
  }

  private void start(List<String> ids) throws InterruptedException {
    ids.forEach(id -> cluster.start(id, id.equals(CLIENT) ? endpoints : cluster.addresses()));
    for (String id : ids) {
      if (MEMBERS.contains(id)) {
        send(List.of(id), "serve " + endpoints.get(id));
      }
    }
    send(ids, "join");
  }

  /** Makes a candidate the owner, by withdrawing the other candidates until it leads. */
  private String makeOwner(String id) throws InterruptedException {
    send(allExcept(id), "leave");
    awaitAny(List.of(id), LED_AT, System.nanoTime());
    send(allExcept(id), "join");
    return id;
  }

  /**
   * Keeps a fault in place until the other processes make progress, and then lets the victim
   * recover.
   */
  private void survive(Fault fault, String victim) throws IOException, InterruptedException {
    console.say("%s %s", fault, victim);
    switch (fault) {
      case KILL -> cluster.kill(cluster.node(victim));
      case PAUSE -> cluster.node(victim).pause();
      case PARTITION -> send(List.of(victim), "partition");
    }
    // A term that is valid one lease from now must have been acquired or renewed during the fault.
    long faultNanos = System.nanoTime();
    awaitAny(allExcept(victim), LED_AT, faultNanos + LEASE.toNanos());
    awaitAny(allExcept(victim), INCREMENTED_AT, faultNanos);
    switch (fault) {
      case KILL -> start(List.of(victim));
      case PAUSE -> cluster.node(victim).resume();
      case PARTITION -> send(List.of(victim), "heal");
    }
    awaitAny(List.of(victim), INCREMENTED_AT, System.nanoTime());
  }

  private void awaitAny(List<String> ids, String event, long afterNanos)
      throws InterruptedException {
    cluster.await(
        "one of " + ids + " to report " + event,
        () -> ids.stream().anyMatch(id -> cluster.node(id).told(event) > afterNanos));
  }

  private void send(List<String> ids, String command) throws InterruptedException {
    long number = ++commands;
    ids.forEach(id -> cluster.node(id).command(number + " " + command));
    cluster.await(
        ids + " to execute " + command,
        () -> ids.stream().allMatch(id -> cluster.node(id).told(EXECUTED) == number));
  }

  private static List<String> allExcept(String id) {
    return CANDIDATES.stream().filter(other -> !other.equals(id)).toList();
  }
}
