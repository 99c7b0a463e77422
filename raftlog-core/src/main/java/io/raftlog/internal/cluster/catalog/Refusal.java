package io.raftlog.internal.cluster.catalog;

/** Thrown inside the catalog for a command that changes nothing; becomes its {@link Decision}. */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;

  final Decision.Kind kind;

  Refusal(Decision.Kind kind, String why) {
    super(why, null, false, false);
    this.kind = kind;
  }

  static Refusal invalid(String why) {
    return new Refusal(Decision.Kind.INVALID, why);
  }
}
