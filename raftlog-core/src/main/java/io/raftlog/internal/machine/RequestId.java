package io.raftlog.internal.machine;

/**
 * Identifies a command across retries.
 *
 * @param text the id that the caller chose
 * @param scope the principal that the id belongs to; empty for an id that all callers share
 */
record RequestId(String text, String scope) {
  static RequestId shared(String text) {
    return new RequestId(text, "");
  }

  boolean isScoped() {
    return !scope.isEmpty();
  }
}
