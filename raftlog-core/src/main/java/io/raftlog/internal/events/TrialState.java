package io.raftlog.internal.events;

import io.raftlog.LogRecord;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A key's second state, on which new events are tried before they are appended. The decision's own
 * state is unsuitable, because the decision may modify or keep it. Owned by the decider's caller.
 */
final class TrialState<S> {
  private final BiFunction<S, LogRecord, S> apply;
  private final boolean startsFromSnapshot;
  private S state;
  private long lastTimestamp;
  private long lastSequence;

  /** Creates the state. {@code lastInSnapshot} is null if {@code start} is the initial state. */
  TrialState(BiFunction<S, LogRecord, S> apply, S start, @Nullable LogRecord lastInSnapshot) {
    this.apply = apply;
    this.state = start;
    this.startsFromSnapshot = lastInSnapshot != null;
    this.lastTimestamp = lastInSnapshot == null ? 0 : lastInSnapshot.timestamp();
    this.lastSequence = lastInSnapshot == null ? -1 : lastInSnapshot.sequence();
  }

  void apply(LogRecord event) {
    state = apply.apply(state, event);
    lastTimestamp = event.timestamp();
    lastSequence = event.sequence();
  }

  boolean startsFromSnapshot() {
    return startsFromSnapshot;
  }

  long lastSequence() {
    return lastSequence;
  }

  long lastTimestamp() {
    return lastTimestamp;
  }
}
