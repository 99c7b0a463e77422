package io.raftlog.internal.consumer;

import io.raftlog.Consistency;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.subscription.CatchUps;
import io.raftlog.internal.support.FeedEnd;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link io.raftlog.Feed#caughtUp} for a consumer, by watching its group's committed
 * offsets. Thread-safe.
 */
final class GroupCatchUp {
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);

  private final ConsumeCall call;
  private final CatchUps calls;

  GroupCatchUp(ConsumeCall call, FeedEnd ended) {
    this.call = call;
    this.calls =
        new CatchUps("consumer \"%s\" of log %s".formatted(call.group(), call.logId()), ended);
  }

  CompletableFuture<Void> start() {
    return calls.start(
        () -> call.log().readEnd(LINEARIZABLE).thenApply(ReadResult::endOffset), this::check);
  }

  /** Must be called periodically, because the commits of other instances raise no event. */
  void tick() {
    if (calls.target() >= 0) {
      check();
    }
  }

  private void check() {
    calls.reached(committedOffset(), call.ports()::complete);
  }

  /**
   * Returns the lowest committed offset of the group's slices, or -1 if the group does not exist or
   * its slices are being replaced.
   */
  private long committedOffset() {
    PositionTable positions = call.log().positions();
    List<SubscriptionId> slices = positions.slicesOf(call.group());
    long lowest = Long.MAX_VALUE;
    for (SubscriptionId slice : slices) {
      Subscribed state = positions.get(slice);
      if (state == null || slice.sliceCount() != slices.size()) {
        return -1;
      }
      lowest = Math.min(lowest, state.position());
    }
    return slices.isEmpty() ? -1 : call.log().afterInternal(lowest);
  }
}
