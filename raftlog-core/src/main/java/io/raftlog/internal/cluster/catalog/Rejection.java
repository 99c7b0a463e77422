package io.raftlog.internal.cluster.catalog;

/**
 * Thrown inside the catalog to reject a command without changing the state. The catalog converts it
 * to the command's {@link Decision}.
 */
final class Rejection extends RuntimeException {
  private static final long serialVersionUID = 1;

  final Decision.Kind kind;

  Rejection(Decision.Kind kind, String why) {
    super(why, null, false, false);
    this.kind = kind;
  }

  static Rejection invalid(String why) {
    return new Rejection(Decision.Kind.INVALID, why);
  }
}
