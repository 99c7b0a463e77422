package io.raftlog.simulation.machines;

import io.raftlog.Answer;
import io.raftlog.LogRecord;
import io.raftlog.StateOptions;
import io.raftlog.simulation.cluster.Counters;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Computes the expected states and command results by replaying the whole log, without snapshots
 * and without the code of {@code internal.machine}.
 *
 * <p>Skipping a command changes all states after that command. A model therefore applies only the
 * first {@code knownSkips} skips, and ends at the next skip record. The checks use one model for
 * each such count.
 */
final class Model {
  /** Why a command in the log was not applied. */
  enum Refusal {
    REUSED,
    NO_ROOM,
    SKIPPED
  }

  private record Kept(Command command, long untilNanos, Object outcome) {
    long bytes() {
      return (long) command.requestId().length() + (outcome instanceof Answer ? Long.BYTES : 0);
    }
  }

  private record Result(Command command, Object outcome) {}

  final Counters counters = new Counters();
  final HashChain state = new HashChain(HashChain.Release.COMPLETE, 0, new HashChain.Listener() {});

  private final MachineSettings settings;
  private final long ownExpiriesOffset;
  private final Set<Long> skipped = new HashSet<>();
  private final ArrayDeque<Kept> kept = new ArrayDeque<>();

  /** Each command's {@link Answer} or {@link Refusal}, by its offset. */
  private final Map<Long, Object> outcomes = new HashMap<>();

  /** For each result of a request, the largest number of records after which it is still kept. */
  private final Map<Result, Long> keptUntil = new HashMap<>();

  /** For each state's hash, the largest number of records that lead to it. */
  private final Map<Long, Long> reaches = new HashMap<>(Map.of(0L, 0L));

  Model(Transcript log, MachineSettings settings, int knownSkips) {
    this.settings = settings;
    this.ownExpiriesOffset = log.ownExpiriesOffset();
    log.skips.subList(0, knownSkips).forEach(skip -> skipped.add(skip.commandOffset()));
    long end =
        knownSkips < log.skips.size() ? log.skips.get(knownSkips).offset() : log.lines.size();
    try {
      log.lines.subList(0, (int) end).forEach(this::take);
    } catch (IllegalArgumentException pill) {
      // No state machine gets past this command unless it is skipped too.
    }
  }

  private void take(Transcript.Line line) {
    while (!kept.isEmpty() && kept.element().untilNanos() < line.logTimeNanos()) {
      counters.add("machine.requests.expired");
      kept.remove();
    }
    if (line.record().offset() > ownExpiriesOffset
        && kept.removeIf(request -> request.untilNanos() < line.logTimeNanos())) {
      counters.add("machine.requests.expiredOutOfOrder");
    }
    if (state.wakeAt() <= line.record().timestamp()) {
      counters.add("machine.timers.fired");
      state.onTime(line.record().timestamp());
    }
    Command command = line.command();
    if (command != null) {
      outcomes.put(
          line.record().offset(),
          command.request() == 0 ? apply(line.record()) : applyOnce(line, command));
    }
    reaches.put(state.hash(), line.record().offset() + 1);
    for (Kept request : kept) {
      keptUntil.put(new Result(request.command(), request.outcome()), line.record().offset() + 1);
    }
  }

  private Object applyOnce(Transcript.Line line, Command command) {
    long bytes = 0;
    for (Kept request : kept) {
      if (request.command().request() == command.request()) {
        boolean isRepeated = request.command().equals(command);
        counters.add(isRepeated ? "machine.requests.repeated" : "machine.requests.reused");
        return isRepeated ? request.outcome() : Refusal.REUSED;
      }
      bytes += request.bytes();
    }
    StateOptions limits = settings.of(line.node());
    if (kept.size() >= limits.maxRequests() || bytes >= limits.maxRequestBytes()) {
      counters.add("machine.requests.noRoom");
      return Refusal.NO_ROOM;
    }
    Object outcome = apply(line.record());
    kept.add(new Kept(command, line.logTimeNanos() + limits.requestExpiry().toNanos(), outcome));
    return outcome;
  }

  private Object apply(LogRecord record) {
    return skipped.contains(record.offset())
        ? Refusal.SKIPPED
        : new Answer(record.offset(), state.apply(record));
  }

  boolean gives(long offset, Object outcome) {
    return outcome.equals(outcomes.get(offset));
  }

  /**
   * Whether a state at or after {@code fromOffset} stores this outcome for the command's request.
   */
  boolean keeps(Command command, Object outcome, long fromOffset) {
    return keptUntil.getOrDefault(new Result(command, outcome), -1L) >= fromOffset;
  }

  /**
   * The length of the longest log prefix that yields the state with this hash, or -1 if none does.
   */
  long reach(long hash) {
    return reaches.getOrDefault(hash, -1L);
  }
}
