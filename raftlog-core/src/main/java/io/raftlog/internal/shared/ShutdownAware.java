package io.raftlog.internal.shared;

/**
 * Implemented by a consumer's handler whose application can begin to shut down before it closes the
 * consumer. A call may then fail or time out because of the shutdown, so the consumer treats it
 * like an {@link io.raftlog.UnfitInstanceException}, and uses no delivery attempt.
 */
public interface ShutdownAware {
  /** Whether the shutdown has begun. Called on any thread, and must not block. */
  boolean isShuttingDown();
}
