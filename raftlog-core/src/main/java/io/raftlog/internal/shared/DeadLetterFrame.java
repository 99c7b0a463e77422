package io.raftlog.internal.shared;

/** Names the header in which a dead letter states where the application's code failed. */
public final class DeadLetterFrame {
  /** The header is left out if the record would be too large with it. */
  public static final String HEADER = "raftlog-frame";

  private DeadLetterFrame() {}
}
