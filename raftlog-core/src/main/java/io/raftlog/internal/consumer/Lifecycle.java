package io.raftlog.internal.consumer;

import io.raftlog.internal.replica.port.LogDroppedException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The state of a consumer between the call of {@code consume} and its stop. Thread-safe. */
final class Lifecycle {
  /** The states, in the order in which a consumer passes through them. */
  enum State {
    /** The group's subscription is not known to be durable, so the instance's appends wait. */
    SUBSCRIBING,
    /** The consumer claims its assigned slices and handles their records. */
    RUNNING,
    /** The consumer was closed or has failed. It finishes its calls and releases its slices. */
    CLOSING,
    /** The consumer has released all slices. */
    STOPPED;

    boolean mayBecome(State next) {
      return switch (this) {
        case SUBSCRIBING -> next == RUNNING || next == CLOSING;
        case RUNNING -> next == CLOSING;
        case CLOSING -> next == STOPPED;
        case STOPPED -> false;
      };
    }
  }

  /**
   * A state and its data.
   *
   * @param deadlineNanos while closing, when the consumer stops waiting for its handler
   * @param failure why the consumer is closing; null after an orderly close
   */
  private record Phase(State state, long deadlineNanos, @Nullable Throwable failure) {
    /**
     * Returns the next phase, or this phase if the transition is illegal, which happens when a
     * close came first.
     */
    Phase tryBecome(State next) {
      return state.mayBecome(next) ? new Phase(next, deadlineNanos, failure) : this;
    }
  }

  private final AtomicReference<Phase> phase =
      new AtomicReference<>(new Phase(State.SUBSCRIBING, 0, null));

  private volatile boolean isClosedByApplication;

  private Phase current() {
    return Objects.requireNonNull(phase.get());
  }

  State state() {
    return current().state;
  }

  /** Whether the consumer is closing or has stopped. */
  boolean isEnding() {
    State state = state();
    return state == State.CLOSING || state == State.STOPPED;
  }

  void subscribed() {
    phase.updateAndGet(last -> last.tryBecome(State.RUNNING));
  }

  /**
   * Begins to close, and returns false if the consumer was already closing. A later call can only
   * make the deadline earlier.
   *
   * @param deadlineNanos when the consumer stops waiting for its handler
   */
  boolean tryClose(long deadlineNanos, @Nullable Throwable failure) {
    Phase before =
        phase.getAndUpdate(
            last -> {
              if (last.state.mayBecome(State.CLOSING)) {
                return new Phase(State.CLOSING, deadlineNanos, failure);
              }
              return deadlineNanos - last.deadlineNanos < 0
                  ? new Phase(last.state, deadlineNanos, last.failure)
                  : last;
            });
    return before.state.mayBecome(State.CLOSING);
  }

  void closedByApplication() {
    isClosedByApplication = true;
  }

  void stopped() {
    phase.updateAndGet(last -> last.tryBecome(State.STOPPED));
  }

  boolean isCloseOverdue(long nowNanos) {
    Phase now = current();
    return now.state == State.CLOSING && nowNanos - now.deadlineNanos >= 0;
  }

  @Nullable Throwable failure() {
    return current().failure;
  }

  /**
   * Whether the consumer ended because its log was deleted or restored, and the application has not
   * closed it since.
   */
  boolean hasLostItsLog() {
    Throwable cause = failure();
    return cause != null
        && cause.getCause() instanceof LogDroppedException
        && !isClosedByApplication;
  }
}
