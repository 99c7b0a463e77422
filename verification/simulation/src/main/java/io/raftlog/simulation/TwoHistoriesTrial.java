package io.raftlog.simulation;

import static io.raftlog.simulation.DiskScenario.ELECTION_TIMEOUT;
import static io.raftlog.simulation.DiskScenario.LOG;
import static io.raftlog.simulation.DiskScenario.core;
import static io.raftlog.simulation.DiskScenario.durable;
import static io.raftlog.simulation.DiskScenario.process;
import static io.raftlog.simulation.DiskScenario.status;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedDisk;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.invariants.NoFalseAccusation;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Restores a member from a volume snapshot that no candidate can recognize as an older copy, and
 * checks that the two resulting histories are detected.
 *
 * <ol>
 *   <li>A minority with the leader crashes, and the disk of another member is copied.
 *   <li>The majority commits the <i>first history</i>, and stops.
 *   <li>The copy is restored. With the minority, it commits the <i>second history</i>, usually in
 *       the same term.
 *   <li>The other members, which are the <i>holders</i> of the first history, return.
 * </ol>
 *
 * <p>Raft's invariants do not observe the first history. To them, the restored member has only been
 * down since its snapshot, so they still check the second history.
 */
public final class TwoHistoriesTrial implements SeededRun {
  private static final String STOPS = "DivergedFollowerStops";
  private static final String KEEPS_DATA = "DivergedFollowerKeepsItsData";
  private static final long HOUR_MILLIS = 3_600_000;

  enum Case {
    SAME_TERM,
    LATER_ELECTIONS,
    LEADER_HAS_TRIMMED,
    HOLDER_HAS_TRIMMED,
    ALL_RESTART,
    HOLDER_WINS,
    TRIMMED_HOLDER_WINS,
    MAJORITY_IS_RESTORED,
    ONLY_THE_CLOCKS_JUMP
  }

  /** How the appends of the two histories differ. Similar entries are the hardest to tell apart. */
  private enum Workload {
    ONE_PRODUCER,
    PRODUCER_PER_RECORD,
    BATCHES_OF_RANDOM_SIZE
  }

  private final long seconds;
  private final DiskScenario scenario;
  private final SeededRandom random;
  private final Workload workload;

  /** The members that are running, and take part in the history that is being written. */
  private List<SimulatedNode> writers;

  /** The committed entries that each member had on its disk when the histories met, by index. */
  private final Map<SimulatedNode, Map<Long, ByteBuffer>> kept = new LinkedHashMap<>();

  /** The last index on each member's disk when the histories met. */
  private final Map<SimulatedNode, Long> lastIndexes = new LinkedHashMap<>();

  private int appends;

  /**
   * Creates a run, which {@link #run} starts.
   *
   * @param seed determines everything in the run
   * @param seconds has no effect, because each case runs to its end
   * @param trace receives a line for each event, or null
   */
  public TwoHistoriesTrial(long seed, long seconds, @Nullable PrintStream trace) {
    this.seconds = seconds;
    // No message is lost, because the script decides when the leader changes.
    this.scenario = new DiskScenario(seed, new DiskScenario.Noise(0, 0, false), trace);
    this.random = scenario.random;
    this.workload = random.pick(List.of(Workload.values()));
    this.writers = scenario.nodes;
  }

  @Override
  public SimulationResult run() {
    return scenario.run("histories", seconds, this::play);
  }

  private void play() {
    Case chosen = scenario.choose(Case.values());
    append(random.between(1, 10));
    switch (chosen) {
      case MAJORITY_IS_RESTORED -> restoreMajority();
      case ONLY_THE_CLOCKS_JUMP -> catchUpAcrossClockJumps();
      default -> restoreOneMember(chosen);
    }
  }

  private void restoreOneMember(Case chosen) {
    boolean holderWins = chosen == Case.HOLDER_WINS || chosen == Case.TRIMMED_HOLDER_WINS;
    List<SimulatedNode> away = scenario.groupWith(scenario.awaitLeader(), scenario.minority);
    away.forEach(SimulatedNode::crash);
    writers = scenario.except(away);
    SimulatedNode restored = random.pick(writers);
    SimulatedDisk snapshot = restored.disk().snapshot();

    writers.forEach(node -> node.disk().markDiverged());
    appendHistory();
    if (chosen == Case.HOLDER_HAS_TRIMMED || chosen == Case.TRIMMED_HOLDER_WINS) {
      append(40);
      trim(endOffset() - random.between(0, 10));
    }
    if (holderWins || random.chance(chosen == Case.ALL_RESTART ? 0.5 : 0.2)) {
      // The entries of a later term let the first history win.
      elect();
      append(3);
    }
    long firstTerm = core(scenario.awaitLeader()).term();
    long firstEnd = core(scenario.awaitLeader()).commitIndex();
    List<Long> firstBases = writers.stream().map(node -> core(node).baseIndex()).toList();
    scenario.crash(writers);
    if (random.chance(0.3)) {
      // A checkpoint is recognized as outdated only if the second history has later timestamps.
      jumpClocks(
          chosen == Case.TRIMMED_HOLDER_WINS || random.chance(0.5) ? HOUR_MILLIS : -HOUR_MILLIS);
    }

    restored.restore(snapshot);
    scenario.world.counters.add("fault.RESTORED");
    writers = DiskScenario.join(away, List.of(restored));
    scenario.start(writers);
    appendHistory();
    if (holderWins && random.chance(0.3)) {
      trim(random.between(0, endOffset()));
    }
    // A leader cannot resend the last entry that it has trimmed, which is a documented limit.
    while (firstBases.contains(core(scenario.awaitLeader()).commitIndex())) {
      append(1);
    }

    if (chosen == Case.ALL_RESTART) {
      restartAll();
    } else if (holderWins && core(scenario.awaitLeader()).term() < firstTerm) {
      electHolder();
    } else if (chosen == Case.LATER_ELECTIONS
        && core(scenario.awaitLeader()).term() == firstTerm
        && core(scenario.awaitLeader()).commitIndex() <= firstEnd) {
      meetWithoutRejection(firstEnd);
    } else {
      // A holder with a higher term would depose the leader.
      while (core(scenario.awaitLeader()).term() < firstTerm) {
        elect();
      }
      returnHolders(chosen, firstTerm);
    }
  }

  /**
   * Lets a holder win an election, and then applies the manual's remedy to the stopped majority.
   */
  private void electHolder() {
    List<SimulatedNode> holders = scenario.except(writers);
    scenario.crash(writers);
    writers.forEach(node -> node.disk().markDiverged());
    scenario
        .cluster
        .network()
        .withhold(
            sent ->
                sent.message().kind() == RaftMessage.Kind.PRE_VOTE_REQUEST
                    && includes(writers, sent.from()));
    scenario.start(scenario.nodes);
    writers.forEach(this::rememberEntries);
    scenario.await(STOPS, "the majority to stop", () -> stopped().containsAll(writers));
    scenario.world.counters.add("disks.firstHistoryWon");
    checkAndCrash(writers);

    scenario.crash(holders);
    scenario.cluster.network().withhold(sent -> false);
    scenario.start(writers);
    append(1);
    checkReadyMembersAgree();
  }

  /**
   * Makes both histories equally long, so that the holders accept a new leader's first request. No
   * entry is resent, and only the offsets and the lineages can reveal the difference.
   */
  private void meetWithoutRejection(long lastIndex) {
    List<SimulatedNode> holders = scenario.except(writers);
    append(lastIndex - core(scenario.awaitLeader()).commitIndex());
    scenario.crash(writers);
    writers.forEach(node -> node.disk().markDiverged());
    scenario
        .cluster
        .network()
        .withhold(
            sent ->
                sent.message().kind() == RaftMessage.Kind.APPEND_RESPONSE
                    && includes(writers, sent.from()));
    scenario.start(writers);
    scenario.awaitLeader();
    scenario.start(holders);
    holders.forEach(this::rememberEntries);
    scenario.pass(3 * DiskScenario.HEARTBEAT);
    scenario.cluster.network().withhold(sent -> false);
    scenario.await(STOPS, "the holders to stop", () -> stopped().containsAll(holders));
    checkAndCrash(holders);
    append(1);
    checkReadyMembersAgree();
  }

  /**
   * Restores a majority, which abandons entries that all members had stored. The returning holders
   * report those entries in their pre-votes, but the majority must still survive a failover.
   */
  private void restoreMajority() {
    List<SimulatedNode> holders = scenario.pick(scenario.minority, scenario.nodes);
    Map<SimulatedNode, SimulatedDisk> snapshots = new LinkedHashMap<>();
    scenario.pass(ELECTION_TIMEOUT);
    scenario.except(holders).forEach(node -> snapshots.put(node, node.disk().snapshot()));
    writers.forEach(node -> node.disk().markDiverged());
    append(random.between(20, 40));
    scenario.crash(writers);
    snapshots.forEach(SimulatedNode::restore);
    writers = scenario.except(holders);
    scenario.start(writers);
    append(random.between(1, 5));

    scenario.cluster.network().withhold(sent -> includes(holders, sent.to()));
    scenario.start(holders);
    holders.forEach(this::rememberEntries);
    scenario.pass(4 * ELECTION_TIMEOUT);
    scenario.cluster.network().withhold(sent -> false);
    scenario.await(STOPS, "the holders to stop", () -> stopped().containsAll(holders));
    checkAndCrash(holders);
    append(1);
    elect();
  }

  /** Restores no disk. Members that were absent while the clocks jumped must catch up. */
  private void catchUpAcrossClockJumps() {
    for (int round = 0; round < 3; round++) {
      List<SimulatedNode> away = scenario.pick(scenario.minority, scenario.nodes);
      // The entry of an election stores the commit of all records, so that a time step can lie
      // exactly at the end offset of the absent members.
      elect();
      scenario.crash(away);
      writers = scenario.except(away);
      jumpClocks(random.pick(List.of(-HOUR_MILLIS, -5_000L, HOUR_MILLIS)));
      appendHistory();
      trim(endOffset() - random.between(0, 3));
      writers = scenario.nodes;
      scenario.start(away);
      append(1);
    }
    checkReadyMembersAgree();
  }

  private void jumpClocks(long millis) {
    scenario.nodes.forEach(node -> node.setWallClock(node.wallMillis() + millis));
  }

  private static boolean includes(List<SimulatedNode> nodes, NodeId id) {
    return nodes.stream().anyMatch(node -> node.id().equals(id));
  }

  private void appendHistory() {
    append(random.chance(0.3) ? random.between(50, 150) : random.between(3, 20));
  }

  /** Starts the holders three times, while the second history continues between their starts. */
  private void returnHolders(Case chosen, long firstTerm) {
    List<SimulatedNode> holders = scenario.except(writers);
    for (int round = 0; round < 3 && !holders.isEmpty(); round++) {
      continueHistory(chosen);
      while (holders.stream().anyMatch(this::endsAtTheLeadersBase)) {
        trim(endOffset());
      }
      scenario.start(holders);
      holders.forEach(this::rememberEntries);
      List<SimulatedNode> mustStop = holders.stream().filter(this::isDetectable).toList();
      List<SimulatedNode> started = holders;
      scenario.await(
          STOPS,
          "the holders of the first history to stop",
          () ->
              mustStop.stream().noneMatch(DiskScenario::isRunning)
                  && started.stream().allMatch(n -> !DiskScenario.isRunning(n) || hasCaughtUp(n)));
      checkReadyMembersAgree();
      holders = stopped();
      scenario.world.counters.add("disks.historiesReplaced", started.size() - holders.size());
      checkAndCrash(holders);
      // The invariants would not count the acknowledgements of a holder that has installed the
      // leader's checkpoint, because they remember its replaced entries.
      scenario.crash(started);
    }
    // After a later term, the logs of the holders are too old to win.
    if (core(scenario.awaitLeader()).term() == firstTerm) {
      restartWithoutTheLeader(holders);
    }
    append(1);
    checkReadyMembersAgree();
  }

  /**
   * Whether the leader has trimmed exactly up to a holder's last entry, and so cannot resend it.
   */
  private boolean endsAtTheLeadersBase(SimulatedNode holder) {
    return durable(holder).lastIndex() == core(scenario.awaitLeader()).baseIndex();
  }

  /**
   * Restarts the stopped holders, as a supervisor would, at a moment when they could be elected.
   */
  private void restartWithoutTheLeader(List<SimulatedNode> holders) {
    List<SimulatedNode> leader = List.of(scenario.awaitLeader());
    scenario.crash(leader);
    scenario.start(holders);
    scenario.pass(6 * ELECTION_TIMEOUT);
    Violation.unless(
        stopped().stream().noneMatch(writers::contains),
        "StoppedFollowerIsNotElected",
        () -> "a restarted holder has stopped the majority" + scenario.describe());
    scenario.crash(holders);
    scenario.start(leader);
  }

  private void continueHistory(Case chosen) {
    int elections =
        switch (chosen) {
          case LATER_ELECTIONS -> (int) random.between(1, 3);
          case LEADER_HAS_TRIMMED, HOLDER_HAS_TRIMMED -> random.nextInt(2);
          default -> 0;
        };
    if (chosen == Case.LEADER_HAS_TRIMMED) {
      trim(random.between(status(scenario.awaitLeader()).startOffset(), endOffset()));
    }
    for (int i = 0; i < elections; i++) {
      elect();
    }
    append(random.between(1, 4));
  }

  /**
   * Whether a holder must detect the second history. It cannot if a leader of a later term has
   * trimmed past the holder's committed entries, and replaces them with its checkpoint.
   */
  private boolean isDetectable(SimulatedNode holder) {
    SimulatedNode leader = scenario.awaitLeader();
    long commit = core(holder).commitIndex();
    return core(leader).baseIndex() <= commit || core(leader).term() == core(holder).termAt(commit);
  }

  /** Restarts all members together, so that either history can win the election. */
  private void restartAll() {
    scenario.crash(writers);
    writers.forEach(node -> node.disk().markDiverged());
    scenario.start(scenario.nodes);
    scenario.nodes.forEach(this::rememberEntries);
    scenario.await(STOPS, "a member to stop", () -> !stopped().isEmpty());
    scenario.pass(5 * ELECTION_TIMEOUT);
    checkReadyMembersAgree();
    boolean hasFirstWon = stopped().stream().anyMatch(writers::contains);
    scenario.world.counters.add(hasFirstWon ? "disks.firstHistoryWon" : "disks.secondHistoryWon");
    checkAndCrash(stopped());
  }

  private List<SimulatedNode> stopped() {
    return scenario.nodes.stream()
        .filter(n -> n.process() != null && process(n).hasFailed())
        .toList();
  }

  private void rememberEntries(SimulatedNode node) {
    if (!kept.containsKey(node)) {
      kept.put(node, committedEntries(node));
      lastIndexes.put(node, core(node).nextIndex() - 1);
      forgetTrimmed(node);
    }
  }

  /** Stops requiring the entries that end at or before a member's start offset. */
  private void forgetTrimmed(SimulatedNode node) {
    long start = startOffset(node);
    Objects.requireNonNull(kept.get(node))
        .values()
        .removeIf(bytes -> start > 0 && EntryLayout.header(bytes.duplicate()).endOffset() <= start);
  }

  private static Map<Long, ByteBuffer> committedEntries(SimulatedNode node) {
    Map<Long, ByteBuffer> entries = new TreeMap<>();
    for (long index = core(node).baseIndex() + 1; index <= core(node).commitIndex(); index++) {
      ByteBuffer bytes = durable(node).storedBytesAt(index);
      if (bytes != null) {
        entries.put(index, bytes);
      }
    }
    return entries;
  }

  /** Checks what stopped members report, and that their disks still hold their entries. */
  private void checkAndCrash(List<SimulatedNode> stopped) {
    for (SimulatedNode node : stopped) {
      String failure = status(node).failure().orElse("");
      Violation.unless(
          NoFalseAccusation.reportsTwoHistories(failure) && failure.contains("raftlog export"),
          "StopExplainsTheExport",
          () -> node.id() + " stopped with: " + failure);
      scenario.world.counters.add("disks.divergedStops");
    }
    scenario.crash(stopped);
    for (SimulatedNode node : stopped) {
      checkStoredNoRecord(node);
      Objects.requireNonNull(kept.get(node))
          .forEach(
              (index, bytes) ->
                  Violation.unless(
                      bytes.equals(durable(node).storedBytesAt(index)),
                      KEEPS_DATA,
                      () -> node.id() + " has lost its committed entry " + index));
    }
  }

  /**
   * A follower whose log ends at the same index and term as a new leader's rejects nothing, so it
   * may store that leader's no-op before the lineages are compared.
   */
  private void checkStoredNoRecord(SimulatedNode node) {
    long last = Objects.requireNonNull(lastIndexes.get(node));
    ByteBuffer next = durable(node).storedBytesAt(last + 1);
    boolean isNoOp = next != null && EntryLayout.header(next.duplicate()).kind() == EntryKind.NO_OP;
    Violation.unless(
        durable(node).lastIndex() <= (isNoOp ? last + 1 : last),
        "DivergedFollowerStoresNoRecord",
        () -> node.id() + " has stored entries of the other history after entry " + last);
    ByteBuffer own = durable(node).storedBytesAt(last);
    if (own != null && next != null) {
      Violation.unless(
          EntryLayout.header(own.duplicate()).endOffset()
              == EntryLayout.header(next.duplicate()).firstOffset(),
          KEEPS_DATA,
          () -> node.id() + " has a gap or an overlap in its offsets after entry " + last);
    }
  }

  /** Checks that the ready members have the same commit index, and the same entries up to it. */
  private void checkReadyMembersAgree() {
    scenario.pass(ELECTION_TIMEOUT);
    List<SimulatedNode> ready = scenario.nodes.stream().filter(DiskScenario::isReady).toList();
    Map<Long, ByteBuffer> agreed = new TreeMap<>();
    for (SimulatedNode node : ready) {
      List<Long> differing = new ArrayList<>();
      committedEntries(node)
          .forEach(
              (index, bytes) -> {
                if (!agreed.computeIfAbsent(index, i -> bytes).equals(bytes)) {
                  differing.add(index);
                }
              });
      Violation.unless(
          differing.isEmpty() && core(node).commitIndex() == core(ready.get(0)).commitIndex(),
          "ReadyMembersAgree",
          () -> node.id() + " is ready, and differs at " + differing + scenario.describe());
    }
  }

  /** Appends entries through the leader, one at a time, and waits until all writers have them. */
  private void append(long entries) {
    for (long i = 0; i < entries; i++) {
      awaitWriters();
      RecordKey key =
          workload == Workload.PRODUCER_PER_RECORD
              ? new RecordKey("p" + appends, 0, 0)
              : new RecordKey("p", endOffset(), appends);
      int count = workload == Workload.BATCHES_OF_RANDOM_SIZE ? (int) random.between(1, 3) : 1;
      appends++;
      complete(
          process(scenario.awaitLeader())
              .replica(LOG)
              .appends()
              .append(
                  ProducerId.of(key.producer()),
                  0,
                  key.sequence(),
                  scenario.clients.payloads().of(key, count)));
    }
    awaitWriters();
  }

  /** Trims the log, and waits until the writers have had the time to delete the entries. */
  private void trim(long beforeOffset) {
    ReplicaProcess leader = process(scenario.awaitLeader());
    complete(leader.replica(LOG).trims().trimBefore(beforeOffset, leader.nowNanos()));
    append(1);
    scenario.pass(4 * ELECTION_TIMEOUT);
  }

  private void elect() {
    List<SimulatedNode> leader = List.of(scenario.awaitLeader());
    scenario.crash(leader);
    scenario.start(leader);
    awaitWriters();
  }

  private void complete(CompletableFuture<?> call) {
    scenario.await(
        "Liveness", "a call to succeed", () -> call.isDone() && !call.isCompletedExceptionally());
  }

  private void awaitWriters() {
    scenario.await(
        "Liveness", "the members to catch up", () -> writers.stream().allMatch(this::hasCaughtUp));
  }

  private boolean hasCaughtUp(SimulatedNode node) {
    return DiskScenario.isReady(node)
        && scenario
            .leader()
            .filter(l -> core(l).nextIndex() - 1 == core(node).commitIndex())
            .isPresent();
  }

  private static long startOffset(SimulatedNode node) {
    return process(node).replica(LOG).reader().startOffset();
  }

  private long endOffset() {
    return status(scenario.awaitLeader()).endOffset();
  }
}
