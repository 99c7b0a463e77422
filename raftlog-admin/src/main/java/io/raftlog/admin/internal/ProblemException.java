package io.raftlog.admin.internal;

/** Ends a request with a {@link Problem}. */
public final class ProblemException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Problem.Kind kind;

  public ProblemException(Problem.Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Problem problem() {
    return new Problem(kind, String.valueOf(getMessage()));
  }
}
