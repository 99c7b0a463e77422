package io.raftlog.internal.remote.client;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many calls of {@link io.raftlog.Events} a client sends at a time for one log. The rest
 * of a burst waits here in order. The member would otherwise throttle those calls, and each would
 * wait for its own backoff. Guarded by the lock of the {@link MemberLink}.
 */
final class KeyCallWindow {
  private static final int MAX_CALLS = 256;

  private final Set<Call> waiting = new LinkedHashSet<>();
  private int admitted;

  void add(Call call) {
    if (call.needsKeyIndex) {
      waiting.add(call);
    }
  }

  /** Whether a call must not be sent yet. */
  boolean holds(Call call) {
    return call.needsKeyIndex && waiting.contains(call);
  }

  /** Admits the oldest waiting call. Returns null if there is none, or the window is full. */
  @Nullable Call tryAdmit() {
    if (admitted >= MAX_CALLS || waiting.isEmpty()) {
      return null;
    }
    Call oldest = waiting.iterator().next();
    waiting.remove(oldest);
    admitted++;
    return oldest;
  }

  /** Must be called once for each call that leaves the {@link Outbox}. */
  void remove(Call call) {
    if (call.needsKeyIndex && !waiting.remove(call)) {
      admitted--;
    }
  }
}
