package io.raftlog.internal.shared;

/**
 * Something about one replica that every member's status shows: an unreadable entry, or the
 * progress of long work.
 *
 * @param text a phrase that follows the name of the member or of the log
 * @param offset the offset that the work has reached; 0 for an unreadable entry
 * @param left the entries left to copy, or the records left to index; 0 for an unreadable entry
 */
public record ReplicaNotice(Kind kind, String logId, String text, long offset, long left) {
  /** Bounds a gossip message, although a storage's error message can have any length. */
  private static final int MAX_PROBLEM_CHARS = 1_000;

  /** The names are sent on the wire, so they must not change. */
  public enum Kind {
    UNREADABLE,
    COPYING,
    INDEXING
  }

  /** Shortens a long problem in the middle, because it ends with the remedy. */
  public static ReplicaNotice unreadable(String logId, String problem) {
    int half = MAX_PROBLEM_CHARS / 2;
    String shown =
        problem.length() <= MAX_PROBLEM_CHARS
            ? problem
            : problem.substring(0, half) + "..." + problem.substring(problem.length() - half);
    return new ReplicaNotice(Kind.UNREADABLE, logId, "has unreadable records: " + shown, 0, 0);
  }

  /** Counts entries, because a follower does not know its leader's end offset. */
  public static ReplicaNotice copying(String logId, long offset, long done, long left) {
    return new ReplicaNotice(
        Kind.COPYING, logId, progress("entries left to copy", offset, done, left), offset, left);
  }

  public static ReplicaNotice indexing(String logId, long offset, long done, long left) {
    return new ReplicaNotice(
        Kind.INDEXING, logId, progress("records left to index", offset, done, left), offset, left);
  }

  private static String progress(String what, long offset, long done, long left) {
    return "has %s %s (%s%% done, at offset %s)"
        .formatted(left, what, 100 * done / (done + left), offset);
  }
}
