package io.raftlog.internal.support;

/** Rejects the arguments of a client's call through its future. The call had no effect. */
public final class RefusedArgumentException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public RefusedArgumentException(String message) {
    super(message);
  }
}
