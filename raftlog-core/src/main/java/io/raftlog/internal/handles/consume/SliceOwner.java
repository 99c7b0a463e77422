package io.raftlog.internal.handles.consume;

/** What slices need from their consumer. Called by its serial tasks, unless stated otherwise. */
interface SliceOwner {
  /** Whether a call of the handler may start. Any thread. */
  boolean mayHandle(long nowNanos);

  /** Whether the consumer was closed so long ago that it no longer waits for its handler. */
  boolean isCloseOverdue();

  /** Makes the consumer check its slices. Any thread. */
  void wakeUp();

  void claimed();

  /** Reports a failed write, which has retired its slice. */
  void failed(Throwable cause);
}
