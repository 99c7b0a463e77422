package io.raftlog.internal.consumer.delivery;

import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * A slice's long backoff, or a long wait that its handler has requested, which a pause and resume
 * of the group must end. Used only by the serial tasks of its {@code GroupConsumer}.
 *
 * <p>{@link StoredWaits} ends the waits that were in the log before the pause. The owner ends all
 * other waits. An owner can miss a short pause, but every pause and resume changes the generation
 * of the log's last seek. That generation does not name a group, so a seek of another group also
 * ends a wait that is not stored, which costs one early call.
 *
 * <p>A wait after {@code UnfitInstanceException} is never stored.
 */
final class LongWait {
  private final ConsumeCall call;

  /** The generation of the log's last seek when the slice's last claim or delivery began. */
  private long seekGeneration;

  private long dueMillis;
  private boolean isStored;

  LongWait(ConsumeCall call) {
    this.call = call;
  }

  /** Forgets the last wait. Must be called before a claim or delivery, which may cause a wait. */
  void reset() {
    seekGeneration = lastSeek(call);
    dueMillis = 0;
    isStored = false;
  }

  /** Records the start of a wait. Ignores a short wait, which soon ends by itself. */
  void begin(long nanos) {
    if (nanos > Timings.STORED_WAIT_NANOS) {
      dueMillis = call.ports().wallMillis() + TimeUnit.NANOSECONDS.toMillis(nanos);
    }
  }

  /** Returns the wall-clock time at which the wait ends, or empty if the slice is not waiting. */
  OptionalLong dueMillis() {
    return dueMillis != 0 && dueMillis > call.ports().wallMillis()
        ? OptionalLong.of(dueMillis)
        : OptionalLong.empty();
  }

  /**
   * Ends the wait and returns true if a resume may miss it, or may have missed it.
   *
   * @param stored the attempt marker that the owner has stored for the waiting record
   */
  boolean tryEnd(AttemptMarker stored) {
    if (isStored || dueMillis().isEmpty()) {
      return false;
    }
    if (call.log().positions().marks().isPaused(call.group()) || lastSeek(call) != seekGeneration) {
      dueMillis = 0;
      return true;
    }
    isStored = stored.isPendingWait(call.ports().wallMillis());
    return false;
  }

  long seekGeneration() {
    return seekGeneration;
  }

  /** Returns the generation of the log's last seek, or 0 if it has had none. */
  static long lastSeek(ConsumeCall call) {
    return call.log().positions().logMarks().lastSeekIndex();
  }
}
