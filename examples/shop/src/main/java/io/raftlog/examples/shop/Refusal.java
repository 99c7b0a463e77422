package io.raftlog.examples.shop;

/** Refuses a request, before anything is changed. It becomes a {@link Reply}. */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;

  final int status;

  Refusal(int status, String reason) {
    super(reason, null, false, false);
    this.status = status;
  }

  static void unless(boolean condition, int status, String reason) {
    if (!condition) {
      throw new Refusal(status, reason);
    }
  }
}
