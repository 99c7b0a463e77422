package io.raftlog.simulation.machines;

import io.raftlog.Answer;
import io.raftlog.RaftLogException;
import io.raftlog.simulation.checkers.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Collects what the clients were told, and checks it against the {@link Model}. Owned by the run's
 * thread.
 */
final class Observations {
  /** One call of submit. */
  static final class Submit {
    final Host host;
    final Command command;

    /** The committed log's end at the call. */
    final long fromOffset;

    final long calledNanos;
    long completedNanos;

    /** An {@link Answer}, a {@link Model.Refusal} or a fate. */
    Object outcome = RaftLogException.Fate.UNKNOWN;

    Submit(Host host, Command command, long fromOffset, long calledNanos) {
      this.host = host;
      this.command = command;
      this.fromOffset = fromOffset;
      this.calledNanos = calledNanos;
    }

    String node() {
      return host.node.id().value();
    }

    @Override
    public String toString() {
      return command + " on " + host.life.session() + " at " + calledNanos + " ns: " + outcome;
    }
  }

  /** A state that a question saw, which must have all records before an offset. */
  record Seen(String kind, String session, long hash, long atLeast) {}

  private record Origin(Command command, String node) {}

  final List<Submit> submits = new ArrayList<>();
  final List<Seen> states = new ArrayList<>();

  /** Checks that need the whole transcript. */
  final List<Runnable> atEnd = new ArrayList<>();

  private final Transcript log;
  private final MachineSettings settings;

  Observations(Transcript log, MachineSettings settings) {
    this.log = log;
    this.settings = settings;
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
    checkExpiries();
    for (Submit call : submits) {
      checkOutcome(
          call, offsets.getOrDefault(new Origin(call.command, call.node()), List.of()), models);
    }
    checkOrder();
    for (Seen seen : states) {
      long reach = models.stream().mapToLong(model -> model.reach(seen.hash())).max().orElseThrow();
      Violation.unless(reach >= 0, "StateFollowsFromTheLog", seen::toString);
      Violation.unless(reach >= seen.atLeast(), "QueryIsCurrent", () -> seen + " ends at " + reach);
    }
    atEnd.forEach(Runnable::run);
    atEnd.clear();
  }

  /** A call appends at most one record, and none if its fate says so. */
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

  private static void checkOutcome(Submit call, List<Long> offsets, List<Model> models) {
    Violation.unless(
        call.outcome instanceof RaftLogException.Fate
            || offsets.stream()
                .filter(offset -> offset >= call.fromOffset)
                .anyMatch(
                    offset -> models.stream().anyMatch(model -> model.gives(offset, call.outcome))),
        "AnswerFollowsFromTheLog",
        () -> call + ", its records are at " + offsets);
  }

  /** The model expires requests by the log's time. This checks them by the clients' time. */
  private void checkExpiries() {
    Map<Command, Long> firstCalls = new HashMap<>();
    Map<Command, Submit> firstAnswered = new HashMap<>();
    for (Submit call : submits) {
      long calledNanos = firstCalls.computeIfAbsent(call.command, command -> call.calledNanos);
      if (call.outcome instanceof Answer answer) {
        Submit other = firstAnswered.computeIfAbsent(call.command, command -> call);
        long offset = Math.min(answer.offset(), ((Answer) other.outcome).offset());
        long expiryNanos =
            settings.of(log.lines.get((int) offset).node()).requestExpiry().toNanos();
        long passedNanos = Math.max(call.completedNanos, other.completedNanos) - calledNanos;
        long driftNanos = passedNanos * MachineWorkload.CLOCK_DRIFT_PPM / 1_000_000;
        Violation.unless(
            answer.equals(other.outcome)
                || passedNanos + driftNanos >= expiryNanos
                || isRewritten(offset),
            "RequestIsKept",
            () -> call + " after " + other);
      }
    }
  }

  private boolean isRewritten(long offset) {
    return log.skips.stream()
        .anyMatch(skip -> skip.commandOffset() <= offset && offset < skip.offset());
  }

  private void checkOrder() {
    Map<Host, Long> lastOffsets = new HashMap<>();
    for (Submit call : submits) {
      if (call.command.request() == 0 && call.outcome instanceof Answer answer) {
        Long last = lastOffsets.put(call.host, answer.offset());
        Violation.unless(
            last == null || last < answer.offset(),
            "CommandsInCallOrder",
            () -> call + " after " + last);
      }
    }
  }
}
