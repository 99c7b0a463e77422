package io.raftlog.internal.consumer.delivery;

import static io.raftlog.internal.consumer.keys.WaitingKeys.NONE_DUE;

import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.consumer.keys.WaitingKeys;
import java.util.function.LongPredicate;

/**
 * Moves a slice's cursor between its new records and its due {@linkplain WaitingKeys waiting keys}.
 * Used only by the serial tasks of its {@code GroupConsumer}.
 *
 * <p>While both have work, the front and the pass take turns. A turn lasts at least until the
 * cursor has advanced, so that slow reads cannot stop both. After a slow pass, the front gets equal
 * time. A new owner begins with the pass, so that a waiting record that crashes the process does so
 * before the slice commits anything else, and {@code Attempts} can find it.
 *
 * <p>Most retries wait again. A pass therefore reads one record at a time, until a record succeeds.
 */
final class KeyTurns {
  private static final long TURN_NANOS = 2 * Timings.TICK_NANOS;
  private static final long NO_TURN = -1;

  private final ConsumeCall call;
  private final Slice slice;
  private final WaitingKeys keys;

  /** The offset at which the current turn began, or {@link #NO_TURN}. */
  private long turnOffset = NO_TURN;

  private long turnStartNanos;
  private long turnEndNanos;

  /** Where an interrupted pass continues, or 0 if the last pass has ended. */
  private long passOffset;

  KeyTurns(ConsumeCall call, Slice slice) {
    this.call = call;
    this.slice = slice;
    this.keys = slice.claim.keys;
  }

  /** Chooses where an idle slice continues. A failing record holds the slice, as without keys. */
  void steer(long now) {
    if (!keys.isActive()) {
      return;
    }
    long position = slice.position();
    if (!keys.update(position)) {
      moveToFront();
      keys.deactivate();
      turnOffset = NO_TURN;
      return;
    }
    if (slice.attempts.isFailing(position) && !slice.isAtKeyLimit()) {
      return;
    }
    if (turnOffset == NO_TURN) {
      keys.endPass();
      moveToFront();
      beginTurn(now, TURN_NANOS);
      maybeBeginPass(now);
    } else if (position < keys.ahead()) {
      continuePass(now);
    } else if (isTurnOver(now) || !hasNewRecords()) {
      maybeBeginPass(now);
    }
  }

  private void maybeBeginPass(long now) {
    long next = keys.firstDue(passOffset, now);
    next = next == NONE_DUE ? keys.firstDue(0, now) : next;
    if (next != NONE_DUE) {
      // An interrupted pass needs whole reads, or a slow link would allow one record for each turn.
      movePassTo(next, passOffset == 0, now);
      beginTurn(now, TURN_NANOS);
    }
  }

  private void continuePass(long now) {
    long next = keys.firstDue(slice.position(), now);
    boolean isOver = isTurnOver(now);
    if (next == NONE_DUE || (isOver && hasNewRecords())) {
      passOffset = next == NONE_DUE ? 0 : next;
      keys.endPass();
      moveToFront();
      beginTurn(now, Math.max(TURN_NANOS, now - turnStartNanos));
      return;
    }
    movePassTo(next, !slice.isStreaming(), now);
    if (isOver) {
      beginTurn(now, TURN_NANOS);
    }
  }

  private void movePassTo(long offset, boolean probes, long now) {
    boolean hasMoved = offset != slice.position();
    // A joining key discards the buffered records. If keys could join at any time, thousands that
    // become due one after another would discard every read.
    if (((hasMoved || !slice.hasRecords()) && keys.joinPass(offset, now)) || hasMoved) {
      slice.moveTo(offset);
      if (probes) {
        slice.probe();
      }
    }
  }

  private void moveToFront() {
    if (slice.position() < keys.ahead()) {
      slice.moveTo(keys.ahead());
    }
  }

  private boolean hasNewRecords() {
    return !keys.isFull() && keys.ahead() < call.log().endOffset();
  }

  private void beginTurn(long now, long nanos) {
    turnOffset = slice.position();
    turnStartNanos = now;
    turnEndNanos = now + nanos;
  }

  private boolean isTurnOver(long now) {
    return slice.position() != turnOffset && now - turnEndNanos >= 0;
  }

  /**
   * Returns a test, for the handler's thread, of whether the next delivery must end. A delivery has
   * at least one tick, because a slow read or attempt marker can use up the whole turn. Each such
   * round trip would otherwise be followed by only one handler call.
   */
  LongPredicate endOfDelivery(long now) {
    if (!keys.isActive()) {
      return later -> false;
    }
    long untilDue = slice.position() < keys.ahead() ? 0 : keys.nanosUntilDue(now);
    long endNanos = now + Math.max(Timings.TICK_NANOS, Math.max(untilDue, turnEndNanos - now));
    return later -> later - endNanos >= 0;
  }

  /**
   * Ends the turn of a front whose next record is delayed. Returns how long the slice may wait for
   * that record without missing a due key.
   */
  long yieldForDelay(long delayNanos, long now) {
    if (!keys.isActive() || slice.position() < keys.ahead()) {
      return delayNanos;
    }
    turnOffset = NO_TURN;
    return Math.min(delayNanos, keys.nanosUntilDue(now));
  }
}
