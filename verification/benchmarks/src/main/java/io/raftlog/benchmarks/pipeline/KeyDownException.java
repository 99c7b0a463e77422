package io.raftlog.benchmarks.pipeline;

import java.time.Duration;

/**
 * Thrown by a handler of single records while the record's key is down. The group must deliver the
 * record again after {@link #DELAY}, and before any later record of the key.
 */
final class KeyDownException extends RuntimeException {
  static final Duration DELAY = Duration.ofSeconds(1);

  private static final long serialVersionUID = 1L;
}
