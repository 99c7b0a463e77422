package io.raftlog.internal.consumer.delivery;

/**
 * The operations that slices need from their {@code GroupConsumer}. Called by the consumer's serial
 * tasks, unless stated otherwise.
 */
public interface SliceOwner {
  /** Whether a call of the handler may start. Any thread may call this. */
  boolean mayHandle(long nowNanos);

  /** Whether the consumer was closed so long ago that it no longer waits for its handler. */
  boolean isCloseOverdue();

  /** Makes the consumer check its slices. Any thread may call this. */
  void wakeUp();

  void claimed();

  /** Reports that a write for a slice has failed. The slice is already marked for release. */
  void failed(Throwable cause);
}
