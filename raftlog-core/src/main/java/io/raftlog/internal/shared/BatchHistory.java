package io.raftlog.internal.shared;

/** Tells raftlog's modules about earlier deliveries of the batch that a handler has received. */
public interface BatchHistory {
  /**
   * Whether the latest failed attempt of the first record was made by a previous owner of the
   * slice, so that this instance does not know its cause.
   */
  boolean failedOnPreviousOwner();
}
