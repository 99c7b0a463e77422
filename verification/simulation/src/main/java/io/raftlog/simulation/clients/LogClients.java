package io.raftlog.simulation.clients;

import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.simulation.checkers.Append;
import io.raftlog.simulation.checkers.History;
import io.raftlog.simulation.checkers.HistoryChecker;
import io.raftlog.simulation.checkers.HistoryCheckers;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.invariants.CommittedLog;
import io.raftlog.spi.StoredEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The simulated clients of one log, and the history of their calls. */
public final class LogClients {
  private final String logId;
  private final List<SimulatedNode> nodes;
  private final History history = new History();
  private final Payloads payloads;
  private final List<ProducerClient> producers = new ArrayList<>();
  private final List<ReaderClient> readers = new ArrayList<>();
  private final List<SubscriberClient> subscribers = new ArrayList<>();
  private final List<PositionClient> positioned = new ArrayList<>();
  private final List<Registered> registered = new ArrayList<>();
  private final List<Positions.Told> toldOfPositions = new ArrayList<>();
  private final World world;
  private final CommittedLog committed;
  private final Trims trims;
  private final TrimClient trimmer;

  /**
   * The probability that a client deliberately picks the leader's node. Appends on the leader
   * maximize the number of entries that it loses when it is partitioned.
   */
  private final double leaderShare;

  /** The outcome of a producer's registration. */
  record Registered(String producer, ControlOutcome outcome) {}

  public LogClients(World world, String logId, List<SimulatedNode> nodes) {
    this.world = world;
    this.logId = logId;
    this.nodes = nodes;
    this.committed = Objects.requireNonNull(nodes.get(0).invariants().get(logId)).committed();
    this.trims = new Trims(committed, world.settings.trims());
    this.trimmer =
        new TrimClient(world, this, world.randomAside(31L * logId.hashCode() + 3), trims);
    Settings.WorkloadSettings settings = world.settings.workload();
    SeededRandom preference = world.randomAside(logId.hashCode());
    this.leaderShare = preference.chance(0.5) ? 0 : preference.nextDouble();
    this.payloads = new Payloads(settings.maxPayloadBytes());
    for (int i = 0; i < settings.producers(); i++) {
      producers.add(new ProducerClient(world, this, "p" + i));
    }
    for (int i = 0; i < settings.readers(); i++) {
      readers.add(new ReaderClient(world, this));
    }
    SeededRandom following = world.randomAside(31L * logId.hashCode() + 1);
    int count = following.chance(0.5) ? 0 : (int) following.between(1, 3);
    for (int i = 0; i < count; i++) {
      subscribers.add(new SubscriberClient(world, this, following.fork(), logId + ".s" + i));
    }
    addPositionClients(world.randomAside(31L * logId.hashCode() + 2));
  }

  /** Adds durable subscriptions. Up to three clients compete for each. */
  private void addPositionClients(SeededRandom random) {
    int subscriptions = random.chance(0.5) ? 0 : (int) random.between(1, 2);
    for (int i = 0; i < subscriptions; i++) {
      PositionClient.Shared shared =
          new PositionClient.Shared("p" + i, random.chance(0.3) ? 0.01 : 0);
      for (int owners = (int) random.between(1, 3); owners > 0; owners--) {
        positioned.add(new PositionClient(world, this, random.fork(), shared));
      }
    }
  }

  public void start() {
    producers.forEach(ProducerClient::start);
    readers.forEach(ReaderClient::start);
    subscribers.forEach(SubscriberClient::start);
    positioned.forEach(PositionClient::start);
    startTrims();
  }

  public void startTrims() {
    trimmer.start();
  }

  public void stop() {
    producers.forEach(ProducerClient::stop);
    readers.forEach(ReaderClient::stop);
    subscribers.forEach(SubscriberClient::stop);
    positioned.forEach(PositionClient::stop);
    trimmer.stop();
  }

  public String logId() {
    return logId;
  }

  CommittedLog committed() {
    return committed;
  }

  /** Checks that an {@link OffsetTrimmedException} is consistent with the committed trims. */
  void checkTrimmed(long offset, OffsetTrimmedException told) {
    Violation.unless(
        told.requestedOffset() == offset
            && offset < told.startOffset()
            && committed.hasBegunAt(told.startOffset()),
        "TrimmedIsTrue",
        () -> "asked for " + offset + ": " + told);
  }

  public void checkTrims() {
    trims.check(world.counters);
  }

  History history() {
    return history;
  }

  public Payloads payloads() {
    return payloads;
  }

  void registered(Registered told) {
    registered.add(told);
  }

  void told(Positions.Told told) {
    toldOfPositions.add(told);
  }

  /** Appends the first record of a new producer through the first node. */
  public void appendOne(String producer) {
    ReplicaProcess process = nodes.get(0).process();
    if (process != null) {
      new Probe(world, this, process, new RecordKey(producer, 0, 0)).call();
    }
  }

  /**
   * Picks a random running process, or returns null if it finds none. Non-members are picked only
   * rarely.
   */
  @Nullable ReplicaProcess anyProcess(SeededRandom random) {
    List<ReplicaProcess> running = new ArrayList<>();
    List<ReplicaProcess> leaders = new ArrayList<>();
    for (SimulatedNode node : nodes) {
      ReplicaProcess process = node.process();
      if (process != null && (node.isMember() || random.chance(0.1))) {
        running.add(process);
        if (process.leads()) {
          leaders.add(process);
        }
      }
    }
    if (!leaders.isEmpty() && random.chance(leaderShare)) {
      return random.pick(leaders);
    }
    return running.isEmpty() ? null : random.pick(running);
  }

  /** Lets each subscriber continue on one of the processes, and request all records. */
  public void followToTheEnd(SeededRandom random, List<ReplicaProcess> processes) {
    subscribers.forEach(subscriber -> subscriber.takeAll(random.pick(processes)));
  }

  /** Whether each subscriber has received all records before an offset, and no others. */
  public boolean haveFollowedTo(long endOffset) {
    return subscribers.stream().allMatch(subscriber -> subscriber.isAt(endOffset));
  }

  /**
   * Checks, after a process was closed, that each of its calls has an outcome, and that all of its
   * subscriptions have ended.
   */
  public void closed(ReplicaProcess process) {
    if (waitsFor(process) || subscribers.stream().anyMatch(s -> s.waitsFor(process))) {
      world.report(
          new Violation("CloseCompletesEverything", "a call waits on " + process.session()));
    }
  }

  /** Whether a call on this process has no outcome yet. */
  public boolean waitsFor(ReplicaProcess process) {
    return producers.stream().anyMatch(producer -> producer.waitsFor(process))
        || trimmer.waitsFor(process)
        || readers.stream().anyMatch(reader -> reader.waitsFor(process))
        || positioned.stream().anyMatch(client -> client.waitsFor(process));
  }

  /** Checks the history of the clients against the committed log. */
  public void check(CommittedLog committed) {
    Registrations registrations = new Registrations();
    Positions positions = new Positions();
    List<RecordKey> log = records(committed, registrations, positions);
    checkTrims();
    registered.forEach(registrations::check);
    toldOfPositions.forEach(positions::check);
    Set<RecordKey> present = new HashSet<>(log);
    positioned.forEach(
        client -> client.withResults().forEach(sent -> positions.checkResults(sent, present)));
    world.counters.add("log.records", log.size());
    world.counters.add("log.entries", committed.lastIndex());
    world.counters.add(
        "client.acknowledged",
        history.appends().stream()
            .filter(append -> append.outcome() == Append.Outcome.ACKNOWLEDGED)
            .count());
    for (HistoryChecker checker : HistoryCheckers.ALL) {
      checker.check(history, log);
    }
  }

  private List<RecordKey> records(
      CommittedLog committed, Registrations registrations, Positions positions) {
    List<RecordKey> records = new ArrayList<>();
    for (long index = 1; index <= committed.lastIndex(); index++) {
      StoredEntry entry = committed.at(index).entry();
      Violation.unless(
          entry.firstOffset() == records.size(),
          "DenseOffsets",
          () ->
              "entry "
                  + entry.index()
                  + " begins at "
                  + entry.firstOffset()
                  + ", not "
                  + records.size());
      if (EntryLayout.header(entry.bytes()).kind() == EntryKind.RECORDS) {
        addRuns(committed.at(index), records, registrations, positions);
      }
    }
    return records;
  }

  private void addRuns(
      CommittedLog.Committed entry,
      List<RecordKey> into,
      Registrations registrations,
      Positions positions) {
    long index = entry.entry().index();
    for (RunCursor run = entry.runs(); run.nextRun(); ) {
      registrations.add(index, run);
      if (run.isControl() && run.control() instanceof ControlRun.OfSubscription control) {
        positions.add(index, control);
      }
      int at = run.recordsFrom();
      for (int i = 0; i < run.count(); i++) {
        long sequence = run.isControl() ? LogRecord.NO_SEQUENCE : run.firstSequence() + i;
        into.add(payloads.keyOf(run.body(at), run.producer().toString(), sequence));
        at = run.after(at);
      }
    }
  }
}
