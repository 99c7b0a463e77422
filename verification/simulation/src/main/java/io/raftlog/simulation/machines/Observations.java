package io.raftlog.simulation.machines;

import io.raftlog.Answer;
import io.raftlog.RaftLogException;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Counters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Collects the results that the clients received, and checks them against the {@link Model}. Owned
 * by the run's thread.
 */
final class Observations {
  /** One call of submit. */
  static final class Submit {
    final Host host;
    final Command command;

    /** Whether it is a call of submitUntilAnswered. */
    final boolean repeats;

    /** The committed end offset at the time of the call. */
    final long fromOffset;

    /** The offset that the host's state machine had reached at the time of the call. */
    final long appliedOffset;

    final long calledNanos;
    long completedNanos;

    /**
     * An {@link Answer}, a {@link Model.Refusal} or, for other failures, a {@link
     * RaftLogException.Fate}.
     */
    Object outcome = RaftLogException.Fate.UNKNOWN;

    Submit(Host host, Command command, boolean repeats, long fromOffset, long calledNanos) {
      this.host = host;
      this.command = command;
      this.repeats = repeats;
      this.fromOffset = fromOffset;
      this.appliedOffset = host.machine.status().nextOffset();
      this.calledNanos = calledNanos;
    }

    String node() {
      return host.node.id().value();
    }

    @Override
    public String toString() {
      return command + " on " + host.process.session() + " at " + calledNanos + " ns: " + outcome;
    }
  }

  /** The state that a query saw. It must include all records before {@code atLeast}. */
  record Seen(String kind, Host host, long calledNanos, long hash, long atLeast) {
    @Override
    public String toString() {
      return kind + " on " + host.process.session() + " saw " + hash + ", at least " + atLeast;
    }
  }

  private record Origin(Command command, String node) {}

  /** Identifies a set of calls whose commands must be applied in call order. */
  private record Lane(Host host, boolean repeats) {}

  final List<Submit> submits = new ArrayList<>();
  final List<Seen> states = new ArrayList<>();

  /** Checks that are deferred until the committed log has been read to its end. */
  final List<Runnable> atEnd = new ArrayList<>();

  /** The nodes that an operator has overruled, by the offset of the command to skip. */
  private final Map<Long, Set<String>> overruled = new HashMap<>();

  /** The offsets of commands whose skip was requested before the log marked them as applied. */
  private final Set<Long> unmarked = new HashSet<>();

  private final Transcript log;
  private final MachineSettings settings;
  private final Counters counters;

  Observations(Transcript log, MachineSettings settings, Counters counters) {
    this.counters = counters;
    this.log = log;
    this.settings = settings;
  }

  void askedToSkip(long offset, Set<String> members) {
    if (!members.isEmpty()) {
      overruled.computeIfAbsent(offset, command -> new HashSet<>()).addAll(members);
    } else if (log.markedOffset() <= offset) {
      unmarked.add(offset);
    }
  }

  /**
   * Schedules a check that a snapshot call returned the offset of a complete snapshot, no lower
   * than {@code atLeast}, the log's end offset at the time of the call.
   */
  void wasSaved(long offset, long atLeast) {
    atEnd.add(
        () ->
            Violation.unless(
                offset >= atLeast && log.hasSnapshotAt(offset),
                "AcknowledgedSnapshotIsThere",
                () -> "a call at offset " + atLeast + " returned " + offset));
  }

  void check() {
    List<Model> models =
        IntStream.rangeClosed(0, log.skips.size())
            .mapToObj(skips -> new Model(log, settings, skips))
            .toList();
    Map<Origin, List<Long>> offsets = new LinkedHashMap<>();
    for (Transcript.Line line : log.lines) {
      if (line.command() != null) {
        offsets
            .computeIfAbsent(new Origin(line.command(), line.node()), origin -> new ArrayList<>())
            .add(line.record().offset());
      }
    }
    checkFates(offsets);
    Set<Submit> invalidated = new HashSet<>();
    for (Submit call : submits) {
      List<Long> records = offsets.getOrDefault(new Origin(call.command, call.node()), List.of());
      if (!(call.outcome instanceof RaftLogException.Fate)
          && !checkOutcome(call, records, models)) {
        invalidated.add(call);
      }
    }
    checkExpiries(invalidated);
    checkOrder();
    for (Seen seen : states) {
      long reach = models.stream().mapToLong(model -> model.reach(seen.hash())).max().orElseThrow();
      Violation.unless(reach >= 0, "StateFollowsFromTheLog", seen::toString);
      Violation.unless(reach >= seen.atLeast(), "QueryIsCurrent", () -> seen + " ends at " + reach);
      checkKept(
          seen, seen.host(), seen.calledNanos(), models, model -> model.reach(seen.hash()) >= 0);
    }
    for (Transcript.Skip skip : log.skips) {
      Violation.unless(
          unmarked.contains(skip.commandOffset()) || overruled.containsKey(skip.commandOffset()),
          "MarkedCommandIsNotSkipped",
          skip::toString);
    }
    atEnd.forEach(Runnable::run);
    atEnd.clear();
  }

  /**
   * Checks that each call appended at most one record, and none if it reported {@code
   * NOT_APPENDED}.
   */
  private void checkFates(Map<Origin, List<Long>> offsets) {
    Map<Origin, Integer> allowed = new HashMap<>();
    for (Submit call : submits) {
      if (!call.outcome.equals(RaftLogException.Fate.NOT_APPENDED)) {
        allowed.merge(new Origin(call.command, call.node()), 1, Integer::sum);
      }
    }
    offsets.forEach(
        (origin, found) ->
            Violation.unless(
                found.size() <= allowed.getOrDefault(origin, 0),
                "OneCallOneRecord",
                () ->
                    origin
                        + " is at "
                        + found
                        + " after "
                        + submits.stream()
                            .filter(call -> call.command.equals(origin.command()))
                            .toList()));
  }

  /**
   * Checks a call's outcome against the models, and returns whether it still holds after all skips.
   * The outcome must be that of the call's own record. A retry may have no record, because a member
   * can complete it from its request table. That table must then have stored the outcome for the
   * same id and command during the call.
   */
  private boolean checkOutcome(Submit call, List<Long> offsets, List<Model> models) {
    Predicate<Model> byRecord =
        model ->
            offsets.stream()
                .anyMatch(offset -> offset >= call.fromOffset && model.gives(offset, call.outcome));
    boolean hasRecord = models.stream().anyMatch(byRecord);
    Predicate<Model> gives =
        hasRecord ? byRecord : model -> model.keeps(call.command, call.outcome, call.appliedOffset);
    if (!hasRecord) {
      counters.add("machine.requests.completedWithoutRecord");
    }
    Violation.unless(
        models.stream().anyMatch(gives),
        "AnswerFollowsFromTheLog",
        () -> call + ", its records are at " + offsets);
    return checkKept(call, call.host, call.calledNanos, models, gives);
  }

  /**
   * Checks that a skip invalidates a result only if the state machine that produced the result had
   * already lost its state, or was overruled by the operator. Returns whether the result still
   * holds.
   */
  private boolean checkKept(
      Object result, Host host, long calledNanos, List<Model> models, Predicate<Model> gives) {
    int knownSkips = models.size() - 1;
    while (!gives.test(models.get(knownSkips))) {
      knownSkips--;
    }
    if (knownSkips < log.skips.size()) {
      Transcript.Skip skip = log.skips.get(knownSkips);
      Violation.unless(
          host.hasLost(skip, calledNanos)
              || overruled
                  .getOrDefault(skip.commandOffset(), Set.of())
                  .contains(host.node.id().value()),
          "SkipTakesNothingBack",
          () -> skip + " takes back " + result);
    }
    return knownSkips == log.skips.size();
  }

  /**
   * Checks that request ids deduplicate retries for the whole expiry time, as the clients measure
   * it. The model covers only expiry in log time.
   */
  private void checkExpiries(Set<Submit> invalidated) {
    Map<Command, Long> firstCalls = new HashMap<>();
    Map<Command, Submit> firstAnswered = new HashMap<>();
    for (Submit call : submits) {
      long calledNanos = firstCalls.computeIfAbsent(call.command, command -> call.calledNanos);
      if (call.outcome instanceof Answer answer && !invalidated.contains(call)) {
        Submit other = firstAnswered.computeIfAbsent(call.command, command -> call);
        long offset = Math.min(answer.offset(), ((Answer) other.outcome).offset());
        long expiryNanos =
            settings.of(log.lines.get((int) offset).node()).requestExpiry().toNanos();
        long passedNanos = Math.max(call.completedNanos, other.completedNanos) - calledNanos;
        long driftNanos = passedNanos * MachineWorkload.CLOCK_DRIFT_PPM / 1_000_000;
        Violation.unless(
            answer.equals(other.outcome) || passedNanos + driftNanos >= expiryNanos,
            "RequestIsKept",
            () -> call + " after " + other);
      }
    }
  }

  private void checkOrder() {
    Map<Lane, Long> lastOffsets = new HashMap<>();
    for (Submit call : submits) {
      if (call.command.request() == 0 && call.outcome instanceof Answer answer) {
        Long last = lastOffsets.put(new Lane(call.host, call.repeats), answer.offset());
        Violation.unless(
            last == null || last < answer.offset(),
            "CommandsInCallOrder",
            () -> call + " after " + last);
      }
    }
  }
}
