package io.raftlog;

/** What a subscription does when its next record was trimmed. */
public enum OnTrimmed {
  /** The subscription ends with {@link OffsetTrimmedException}. A consumer group blocks instead. */
  FAIL,
  /** The subscription continues at the first retained record, and reports the gap. */
  EARLIEST,
  /**
   * The subscription continues at the end of what the node knows to be committed, and reports the
   * gap.
   */
  LATEST
}
