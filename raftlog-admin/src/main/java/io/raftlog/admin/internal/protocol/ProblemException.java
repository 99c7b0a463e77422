package io.raftlog.admin.internal.protocol;

/** Ends a request with a {@link Problem}. */
public final class ProblemException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Problem problem;

  public ProblemException(Problem.Kind kind, String message) {
    this(new Problem(kind, message));
  }

  public ProblemException(Problem problem) {
    super(problem.message());
    this.problem = problem;
  }

  public static ProblemException ofUnknownGroup(String log, String group) {
    return new ProblemException(
        Problem.Kind.NOT_FOUND,
        "log %s has no subscription \"%s\"; see `raftlog subscriptions`".formatted(log, group));
  }

  public static ProblemException ofOffsetBeyondEnd(String log, long offset, long endOffset) {
    return new ProblemException(
        Problem.Kind.REFUSED,
        "offset %s is beyond the end of log %s, which is at offset %s"
            .formatted(offset, log, endOffset));
  }

  public static ProblemException ofNotPending(
      String log, String group, String deadLetterLog, long offset) {
    return new ProblemException(
        Problem.Kind.REFUSED,
        "offset %s of log %s is not a pending dead letter of subscription \"%s\" on log \"%s\"; it may already have been replayed or discarded. Find the offset with `raftlog subscriptions dead-letters`"
            .formatted(offset, deadLetterLog, group, log));
  }

  public Problem problem() {
    return problem;
  }
}
