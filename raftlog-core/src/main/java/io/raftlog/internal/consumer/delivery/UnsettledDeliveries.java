package io.raftlog.internal.consumer.delivery;

import io.raftlog.internal.consumer.writes.HandlerWrites;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries whose slices were released while their writes were pending. If the consumer claims
 * such a slice again, the records wait for those writes. A producer never gives up, so each
 * redelivery would otherwise add a copy. Used only by the serial tasks of its {@code
 * GroupConsumer}.
 */
final class UnsettledDeliveries {
  /** Holds no records, whose memory has returned to the budget. */
  private record Unsettled(
      int slice, int slices, long from, long to, HandlerWrites writes, boolean hasTimedOut) {
    /** After a timeout, a callback may hang forever, so only the writes count. */
    boolean isPending() {
      return hasTimedOut ? writes.isWaitingForLog() : writes.isPending();
    }

    boolean covers(Slice other, long offset) {
      return offset >= from && offset <= to && (slices != other.count || slice == other.index);
    }
  }

  private final List<Unsettled> deliveries = new ArrayList<>(0);

  /** Remembers a delivery that has ended, if it still has pending writes. */
  void maybeAdd(Slice slice, Delivery delivery) {
    if (delivery.writes.isPending()) {
      deliveries.add(
          new Unsettled(
              slice.index,
              slice.count,
              slice.position(),
              delivery.lastCalledOffset(),
              delivery.writes,
              delivery.hasTimedOut));
    }
  }

  /** Returns the pending writes of a record's earlier delivery, or null. */
  @Nullable HandlerWrites find(Slice slice, long offset) {
    if (deliveries.isEmpty()) {
      return null;
    }
    deliveries.removeIf(each -> !each.isPending());
    return deliveries.stream()
        .filter(each -> each.covers(slice, offset))
        .map(Unsettled::writes)
        .findFirst()
        .orElse(null);
  }
}
