package io.raftlog.internal.remote.client;

import io.raftlog.internal.remote.wire.Faults;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a producer's unsent appends wait for further appends to share their request. They
 * wait only while many more appends of that producer are in flight, so requests grow with the load,
 * and several stay in flight. Guarded by the lock of the {@link MemberLink}.
 *
 * <p>A fixed wait like Kafka's {@code linger.ms} would also delay an append that has nothing to
 * share with.
 */
final class Linger {
  /** With fewer appends in flight, sharing saves too little to justify a wait. */
  static final int MIN_IN_FLIGHT = 16;

  /**
   * The longest wait. Without this limit, the last appends of a burst would wait for a reply, which
   * doubles their latency on a high-latency link.
   */
  static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private Faults.About newest = Faults.About.NOTHING;

  /** How many of the newest calls are consecutive appends of one producer that may share. */
  private long consecutive;

  /** The size of the calls that were queued since the queue was last empty. */
  private long queuedBytes;

  /** Records a new append or command, which is queued behind {@code unsent} others. */
  void queued(Call call, int unsent) {
    consecutive = !call.mayShare() ? 0 : call.follows(newest) ? consecutive + 1 : 1;
    newest = call.about;
    queuedBytes = (unsent == 0 ? 0 : queuedBytes) + call.bytes;
  }

  /**
   * Returns whether the unsent calls wait. If so, the sender is asked to try again in time.
   *
   * @param oldest the oldest unsent call
   * @param unsent the number of unsent appends and commands
   * @param sent the number of appends and commands in flight
   */
  boolean holds(Call oldest, int unsent, int sent, Outbox.Sender sender, long nowNanos) {
    long inFlight = Math.min(sent, consecutive - unsent);
    long remainingNanos = oldest.calledNanos + MAX_NANOS - nowNanos;
    boolean waits =
        oldest.mayShare()
            && inFlight >= Math.max(MIN_IN_FLIGHT, 2L * unsent)
            && remainingNanos > 0
            && queuedBytes < sender.maxSharedBytes();
    if (waits && !oldest.hasLingerTimer) {
      sender.sendDueAfter(remainingNanos);
      oldest.hasLingerTimer = true;
    }
    return waits;
  }
}
