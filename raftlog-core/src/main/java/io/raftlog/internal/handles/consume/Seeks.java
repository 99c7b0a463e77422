package io.raftlog.internal.handles.consume;

import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.ReadOptions;
import io.raftlog.StartAt;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ControlRun.Seek.Mode;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.handles.port.LogPort;
import io.raftlog.internal.handles.subscription.Offsets;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Creates, moves and removes whole subscriptions of one log. Any thread. */
public final class Seeks {
  private final LogPort log;
  private final Offsets offsets;
  private final LongSupplier nonces;

  Seeks(LogPort log, ConsumerPorts ports) {
    this.log = log;
    this.offsets = new Offsets(log);
    this.nonces = ports::nonce;
  }

  /** See {@link io.raftlog.RaftLog#seek}. */
  public CompletableFuture<Long> move(SubscriptionId group, StartAt to) {
    return existing(group)
        .thenCompose(slices -> retained(to))
        .thenCompose(
            offset ->
                seek(group, Mode.MOVE, 0, offset).thenCompose(done -> settle(group, to, offset)));
  }

  /** See {@link io.raftlog.RaftLog#skip}. */
  public CompletableFuture<Void> skip(SubscriptionId group, long offset) {
    return existing(group)
        .thenCompose(slices -> ownersOf(group, slices, offset))
        .thenCompose(
            slices -> {
              if (slices.stream().noneMatch(id -> log.positions().positionOf(id) == offset)) {
                throw new IllegalStateException(
                    "subscription \""
                        + group
                        + "\" does not stand at a record with offset "
                        + offset
                        + ", so nothing was skipped; its position is "
                        + log.positions().groupPositions().get(group.toString()));
              }
              return seek(group, Mode.SKIP, 0, offset);
            });
  }

  /** The slice of a record; all slices if the record cannot be read, and none if there is none. */
  private CompletableFuture<List<SubscriptionId>> ownersOf(
      SubscriptionId group, List<SubscriptionId> slices, long offset) {
    if (offset < 0 || offset >= log.endOffset()) {
      return CompletableFuture.completedFuture(List.of());
    }
    int count = slices.size();
    return log.read(offset, ReadOptions.DEFAULT.withMaxRecords(1), null)
        .thenApply(
            result ->
                result.records().stream()
                    .filter(record -> record.offset() == offset)
                    .map(record -> group.slice(Slice.of(record.key(), offset, count), count))
                    .toList())
        .exceptionally(damaged -> slices);
  }

  /** See {@link io.raftlog.RaftLog#removeSubscription}. A plain one needs no feature level. */
  public CompletableFuture<Void> remove(SubscriptionId group) {
    return offsets.caughtUp().thenCompose(end -> removeKnown(group));
  }

  private CompletableFuture<Void> removeKnown(SubscriptionId group) {
    Subscribed plain = log.positions().get(group);
    if (plain == null) {
      return slicesOf(group).isEmpty() ? done() : seek(group, Mode.REMOVE, 0, 0);
    }
    return log.append(new ControlRun.Removal(group, plain.generation()))
        .thenCompose(outcome -> outcome.isDone() ? done() : removeKnown(group));
  }

  /** Gives a group another number of slices. The start counts only if a removal comes first. */
  CompletableFuture<Void> divide(SubscriptionId group, int slices, StartAt start) {
    return offsets
        .of(start)
        .thenCompose(offset -> seek(group, Mode.SLICE, slices, Math.min(offset, log.endOffset())));
  }

  /** Creates a group at a start, unless it exists. */
  CompletableFuture<Void> create(SubscriptionId group, int slices, StartAt start) {
    return offsets
        .caughtUp()
        .thenCompose(
            end -> slicesOf(group).isEmpty() ? createMissing(group, slices, start) : done());
  }

  private CompletableFuture<Void> createMissing(SubscriptionId group, int slices, StartAt start) {
    return offsets
        .of(start)
        .thenCompose(offset -> offsets.awaitEnd(offset).thenApply(known -> offset))
        .thenCompose(
            offset ->
                slices == 1
                    ? createPlain(group, start, offset)
                    : seek(group, Mode.SLICE, slices, offset)
                        .thenCompose(done -> settle(group, start, offset))
                        .thenAccept(position -> {}));
  }

  /** Uses only runs that every version has. If another creation comes first, that one holds. */
  private CompletableFuture<Void> createPlain(SubscriptionId group, StartAt start, long offset) {
    return log.append(new ControlRun.Claim(group, 0, nonces.getAsLong(), offset))
        .thenCompose(
            outcome -> {
              checkFits(group, outcome);
              return outcome.isDone() && isOvertaken(start, offset)
                  ? log.append(new ControlRun.Position(group, outcome.inForce(), log.startOffset()))
                      .thenAccept(moved -> {})
                  : done();
            });
  }

  /** Follows a trim that has overtaken a move to the earliest record. */
  private CompletableFuture<Long> settle(SubscriptionId group, StartAt to, long offset) {
    long lowest = log.positions().groupPositions().getOrDefault(group.toString(), Long.MAX_VALUE);
    return isOvertaken(to, lowest) ? move(group, to) : CompletableFuture.completedFuture(offset);
  }

  private boolean isOvertaken(StartAt start, long offset) {
    return start.kind() == StartAt.Kind.EARLIEST && offset < log.startOffset();
  }

  private CompletableFuture<List<SubscriptionId>> existing(SubscriptionId group) {
    return offsets
        .caughtUp()
        .thenApply(
            end -> {
              List<SubscriptionId> slices = slicesOf(group);
              if (slices.isEmpty()) {
                throw new IllegalArgumentException(
                    "log " + log.logId() + " has no subscription \"" + group + "\"");
              }
              return slices;
            });
  }

  private CompletableFuture<Long> retained(StartAt to) {
    return offsets
        .of(to)
        .thenApply(
            offset -> {
              long startOffset = log.startOffset();
              long endOffset = log.endOffset();
              if (offset > endOffset) {
                throw new OffsetOutOfRangeException(offset, startOffset, endOffset);
              }
              if (offset < startOffset && to.kind() == StartAt.Kind.OFFSET) {
                throw new OffsetTrimmedException(offset, startOffset);
              }
              return Math.max(offset, startOffset);
            });
  }

  /** Tries again when another seek of the log has come first. */
  private CompletableFuture<Void> seek(SubscriptionId group, Mode mode, int slices, long position) {
    Subscribed last = log.positions().get(SubscriptionId.SEEKS);
    long replaces = last == null ? 0 : last.generation();
    return log.append(
            new ControlRun.Seek(replaces, nonces.getAsLong(), group, mode, slices, position))
        .thenCompose(
            outcome -> {
              checkFits(group, outcome);
              return outcome.isDone() ? done() : seek(group, mode, slices, position);
            });
  }

  private static void checkFits(SubscriptionId group, ControlOutcome outcome) {
    if (outcome.answer() == PositionTable.Answer.FULL) {
      throw new TooManySubscriptionsException(group.toString(), PositionTable.MAX_SUBSCRIPTIONS);
    }
  }

  private List<SubscriptionId> slicesOf(SubscriptionId group) {
    return log.positions().slicesOf(group);
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
