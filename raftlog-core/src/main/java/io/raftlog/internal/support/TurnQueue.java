package io.raftlog.internal.support;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which waiting call starts next, so that an overloaded resource still completes calls. Not
 * thread-safe.
 *
 * <p>Calls start in the order of their arrival. When the caller of the oldest call gives up, the
 * newest call gets one turn. In strict order, every call would start just before its timeout, and
 * none would finish.
 *
 * <p>A call that started as the oldest also counts if its caller gives up while it runs. No other
 * call counts. Each turn out of order therefore follows the departure of a call that was ahead of
 * all waiting calls, so a caller with a long timeout cannot starve.
 *
 * <p>Rejecting calls by their expected wait would fail bursts that can succeed, and serving the
 * newest call after any timeout would starve callers with long timeouts.
 */
public final class TurnQueue<T> {
  private enum State {
    WAITING,
    STARTED_AS_OLDEST,
    STARTED_AS_NEWEST
  }

  private static final class Place<T> {
    final T call;
    final Long arrival;
    State state = State.WAITING;

    Place(T call, Long arrival) {
      this.call = call;
      this.arrival = arrival;
    }
  }

  private final int maxRunning;
  private final Map<T, Place<T>> places = new HashMap<>();
  private final NavigableMap<Long, Place<T>> waiting = new TreeMap<>();
  private int running;
  private long nextArrival;
  private boolean isNewestNext;

  public TurnQueue(int maxRunning) {
    this.maxRunning = maxRunning;
  }

  /** Adds a call, which stays in this queue until {@link #finish} or {@link #abandon}. */
  public void add(T call) {
    Place<T> place = new Place<>(call, nextArrival++);
    places.put(call, place);
    waiting.put(place.arrival, place);
  }

  /**
   * Marks the next call as running. Returns null if none waits, or if too many are running. Does
   * not allocate, so a full heap cannot lose a turn.
   */
  public @Nullable T tryStart() {
    if (running >= maxRunning || waiting.isEmpty()) {
      return null;
    }
    Place<T> next =
        Objects.requireNonNull(
            waiting.remove(isNewestNext ? waiting.lastKey() : waiting.firstKey()));
    next.state = isNewestNext ? State.STARTED_AS_NEWEST : State.STARTED_AS_OLDEST;
    isNewestNext = false;
    running++;
    return next.call;
  }

  /** Removes a waiting or running call. Does nothing if the call is absent. */
  public void finish(T call) {
    Place<T> place = places.remove(call);
    if (place == null) {
      return;
    }
    if (place.state == State.WAITING) {
      waiting.remove(place.arrival);
    } else {
      running--;
    }
    isNewestNext &= !waiting.isEmpty();
  }

  /** Like {@link #finish}, for a call that has timed out or was cancelled. */
  public void abandon(T call) {
    Place<T> place = places.get(call);
    if (place != null && !waiting.isEmpty()) {
      isNewestNext |=
          place.state == State.STARTED_AS_OLDEST || place.arrival.equals(waiting.firstKey());
    }
    finish(call);
  }

  public boolean isWaiting(T call) {
    Place<T> place = places.get(call);
    return place != null && place.state == State.WAITING;
  }

  public int waitingCalls() {
    return waiting.size();
  }

  /** Whether no call is waiting or running. */
  public boolean isEmpty() {
    return running == 0 && waiting.isEmpty();
  }
}
