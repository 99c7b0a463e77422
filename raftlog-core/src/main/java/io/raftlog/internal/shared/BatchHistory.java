package io.raftlog.internal.shared;

/** Tells raftlog's modules about earlier deliveries of the batch that a handler has received. */
public interface BatchHistory {
  /**
   * Whether the latest failed attempt of the first record was made by a previous owner of the
   * slice, so that this instance does not know its cause.
   */
  boolean failedOnPreviousOwner();

  /**
   * Returns a number that identifies a seek, if this is the slice's first batch after that seek,
   * and otherwise 0. The number is the same in all slices.
   */
  default long precedingSeek() {
    return 0;
  }
}
