package io.raftlog.internal.events;

import io.raftlog.Decider;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.NodeId;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.internal.support.TaskTimer;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Creates the deciders of one member or client, and holds what they share. Thread-safe. */
public final class Deciders {
  final NodeId instance;
  final TaskTimer timer;
  final LongSupplier wallClock;
  final KeyLocks locks = new KeyLocks();
  final RateLimit snapshotWarnings = RateLimit.forWarnings();

  /** The snapshot formats, as {@code LOG/FORMAT}, whose unequal states have caused a warning. */
  final Set<String> unsavedFormats = ConcurrentHashMap.newKeySet();

  /** For each unavailable snapshot log, whether the log responds to its latest lookup. */
  final Map<String, CompletableFuture<Boolean>> snapshotProbes = new ConcurrentHashMap<>();

  private final Function<String, EventLog> logs;

  /** Creates the factory. {@code logs} finds a log by its name, and throws if it cannot. */
  public Deciders(
      NodeId instance, TaskTimer timer, LongSupplier wallClock, Function<String, EventLog> logs) {
    this.instance = instance;
    this.timer = timer;
    this.wallClock = wallClock;
    this.logs = logs;
  }

  /**
   * See {@link io.raftlog.RaftLogs#decider}.
   *
   * @param checkedLogId returns a log's name, and throws if the name is invalid
   */
  public <S> Decider<S> create(
      String logId,
      Supplier<S> initial,
      BiFunction<S, LogRecord, S> apply,
      UnaryOperator<String> checkedLogId) {
    Objects.requireNonNull(initial, "initial must not be null");
    Objects.requireNonNull(apply, "apply must not be null");
    return new DeciderCalls<>(
        this,
        logId,
        checkedLogId,
        new KeyHistory.Rules<>(initial, apply, null),
        LogOptions.DEFAULT_APPEND_TIMEOUT);
  }

  /** Finds a log. Each call looks its logs up again, because they may have been recreated. */
  EventLog log(String logId) {
    return logs.apply(logId);
  }

  /** Whether this instance knows a leader of a log. */
  boolean hasLeader(String logId) {
    try {
      return log(logId).records().status().leader().isPresent();
    } catch (RuntimeException deletedOrClosed) {
      return false;
    }
  }

  /**
   * Tells a log's observers that a request has failed, even if it did not get as far as its append.
   */
  void reportFailure(String logId, RuntimeException cause) {
    try {
      log(logId).records().reportFailedAppend(cause);
    } catch (RuntimeException noLog) {
      // A log that is missing or closed has no observers.
    }
  }
}
