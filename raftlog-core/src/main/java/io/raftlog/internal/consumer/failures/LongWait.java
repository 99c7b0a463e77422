package io.raftlog.internal.consumer.failures;

import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.replica.tables.GroupSeeks;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * A slice's long backoff, or a long wait that its handler has requested, which a pause and resume
 * of the group must end. Used only by the serial tasks of its {@code GroupConsumer}.
 *
 * <p>{@link StoredWaits} ends the waits that were in the log before the pause. The owner ends all
 * other waits. An owner can miss a short pause, but every pause and resume is a seek, which {@code
 * GroupSeeks} remembers.
 *
 * <p>A wait after {@code UnfitInstanceException} is never stored.
 */
public final class LongWait {
  private final ConsumeCall call;

  /** The index of the log's last seek when the group was last seen without a seek of its own. */
  private long lastSeek;

  private long dueMillis;
  private boolean isStored;

  public LongWait(ConsumeCall call) {
    this.call = call;
  }

  /** Forgets the last wait. Must be called before a claim or delivery, which may cause a wait. */
  public void reset() {
    lastSeek = call.log().positions().seeks().last();
    dueMillis = 0;
    isStored = false;
  }

  /** Records the start of a wait. Ignores a short wait, which soon ends by itself. */
  public void begin(long nanos) {
    if (nanos > Timings.STORED_WAIT_NANOS) {
      dueMillis = call.ports().wallMillis() + TimeUnit.NANOSECONDS.toMillis(nanos);
    }
  }

  /** Returns the wall-clock time at which the wait ends, or empty if the slice is not waiting. */
  public OptionalLong dueMillis() {
    return dueMillis != 0 && dueMillis > call.ports().wallMillis()
        ? OptionalLong.of(dueMillis)
        : OptionalLong.empty();
  }

  /**
   * Ends the wait and returns true if a resume may miss it, or may have missed it.
   *
   * @param stored the attempt marker that the owner has stored for the waiting record
   */
  public boolean tryEnd(AttemptMarker stored) {
    if (isStored || dueMillis().isEmpty()) {
      return false;
    }
    GroupSeeks seeks = call.log().positions().seeks();
    if (call.log().positions().marks().isPaused(call.group())
        || seeks.hasChanged(call.group(), lastSeek)) {
      dueMillis = 0;
      return true;
    }
    lastSeek = Math.max(lastSeek, seeks.last());
    isStored = stored.isPendingWait(call.ports().wallMillis());
    return false;
  }

  public long lastSeek() {
    return lastSeek;
  }
}
