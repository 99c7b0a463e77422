package io.raftlog.internal.consumer.delivery;

import java.util.ArrayList;
import java.util.List;

/**
 * The handler calls that have exceeded their timeout and have not returned. Each such call occupies
 * a thread, so this class limits them for the consumer, and for each record. Without the second
 * limit, one record could use up the first limit and stop all slices. Used only by the serial tasks
 * of its {@code GroupConsumer}.
 */
final class AbandonedCalls {
  /** The limit for a consumer. The instance has 256 delivery threads. */
  private static final int MAX_CALLS = 64;

  /** The number of abandoned calls from which a record's further calls are rationed. */
  private static final int CALLS_PER_RECORD = 3;

  private record Call(Delivery delivery, long offset, long sinceNanos) {}

  /** The oldest call is first. */
  private final List<Call> calls = new ArrayList<>(0);

  void add(Delivery delivery, Delivery.Running running) {
    calls.add(new Call(delivery, running.batch().firstOffset(), running.sinceNanos()));
  }

  void removeReturned() {
    calls.removeIf(call -> call.delivery.hasReturned());
  }

  int count() {
    return calls.size();
  }

  /** Whether the consumer may start no further call, with any record. */
  boolean isFull() {
    return calls.size() >= MAX_CALLS;
  }

  /** Whether so many calls with a record hang that its further calls are rationed. */
  boolean isRationed(long offset) {
    return callsWith(offset).size() >= CALLS_PER_RECORD;
  }

  /**
   * Whether a record may get another call. A rationed record gets one each time the age of its
   * oldest abandoned call has doubled. The threads that it occupies then grow only logarithmically,
   * and it still succeeds after a temporary fault.
   */
  boolean permits(long offset, long nowNanos) {
    List<Call> hung = callsWith(offset);
    if (hung.size() < CALLS_PER_RECORD) {
      return true;
    }
    long lastNanos = hung.get(hung.size() - 1).sinceNanos;
    return nowNanos - lastNanos >= lastNanos - hung.get(0).sinceNanos;
  }

  private List<Call> callsWith(long offset) {
    return calls.isEmpty()
        ? List.of()
        : calls.stream()
            .filter(call -> call.offset == offset && !call.delivery.hasReturned())
            .toList();
  }
}
