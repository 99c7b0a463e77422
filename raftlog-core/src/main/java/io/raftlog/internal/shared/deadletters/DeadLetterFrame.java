package io.raftlog.internal.shared.deadletters;

/** Names the header in which a dead letter states where the application's code failed. */
public final class DeadLetterFrame {
  public static final String HEADER = "raftlog-frame";

  private DeadLetterFrame() {}
}
