package io.raftlog.internal.remote.client;

import io.raftlog.internal.shared.RateLimit;
import java.util.concurrent.TimeUnit;

/**
 * Limits how often failed calls may make the client try another member, so that the failures of one
 * log cannot keep interrupting the other logs. Guarded by the lock of the {@link MemberLink}.
 */
final class MoveLimit {
  private static final int MAX_MOVES = 4;

  private final RateLimit window = new RateLimit(TimeUnit.SECONDS.toNanos(10));
  private int moves;

  boolean tryAcquire(long nowNanos) {
    moves = window.isDue(nowNanos) ? 0 : moves;
    return moves++ < MAX_MOVES;
  }
}
