package io.raftlog.internal.shared;

/** The advice for members with empty disks, which the log output, status and exceptions share. */
public final class LostDisks {
  /**
   * A member with an empty disk cannot tell a routine replacement from the loss of most disks, so
   * the advice states its condition.
   */
  public static final String IF_NO_LEADER =
      "If no leader is elected although all members are running, a majority of the disks may be lost. Do not wipe the remaining directories, which then hold the last copy; see \"A majority of the disks is lost\" in raftlog's docs/operate/restore.md";

  private LostDisks() {}

  /** Keeps only the last occurrence of the advice in a message that describes several members. */
  public static String adviseOnce(String message) {
    int last = Math.max(0, message.lastIndexOf(". " + IF_NO_LEADER));
    return withoutAdvice(message.substring(0, last)) + message.substring(last);
  }

  /** Removes the advice from a message. */
  public static String withoutAdvice(String message) {
    return message.replace(". " + IF_NO_LEADER, "");
  }
}
