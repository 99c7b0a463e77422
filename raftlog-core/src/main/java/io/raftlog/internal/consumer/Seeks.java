package io.raftlog.internal.consumer;

import io.raftlog.Batch;
import io.raftlog.LogRecord;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.ReadOptions;
import io.raftlog.StartAt;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.consumer.call.ConsumerPorts;
import io.raftlog.internal.consumer.failures.StoredWaits;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ControlRun.Seek.Mode;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.shared.Printable;
import io.raftlog.internal.subscription.Offsets;
import io.raftlog.internal.support.Slicing;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Creates, seeks and removes whole subscriptions of one log. Thread-safe. */
public final class Seeks {
  private final LogPort log;
  private final Offsets offsets;
  private final LongSupplier nonces;
  private final StoredWaits waits;

  Seeks(LogPort log, ConsumerPorts ports) {
    this.log = log;
    this.offsets = new Offsets(log);
    this.nonces = ports::nonce;
    this.waits = new StoredWaits(log, ports);
  }

  /** See {@link io.raftlog.RaftLog#seek}. */
  public CompletableFuture<Long> move(SubscriptionId group, StartAt to) {
    return existing(group, Mode.MOVE)
        .thenCompose(slices -> retained(to))
        .thenCompose(
            offset ->
                seek(group, Mode.MOVE, 0, offset)
                    .thenCompose(done -> retryIfTrimmed(group, to, offset)));
  }

  /** See {@link io.raftlog.RaftLog#rewind}. */
  public CompletableFuture<Long> rewind(SubscriptionId group, StartAt to) {
    return existing(group, Mode.REWIND)
        .thenCompose(slices -> retained(to))
        .thenCompose(
            offset -> {
              Map<SubscriptionId, Subscribed> before = log.positions().all();
              return seek(group, Mode.REWIND, 0, offset)
                  .thenCompose(done -> passTrimmed(group, before))
                  .thenApply(done -> offset);
            });
  }

  /**
   * Moves slices to the log's start if a concurrent trim has removed the target of their rewind.
   * Only a slice that had handled all trimmed records moves, so that a real loss still blocks.
   */
  private CompletableFuture<Void> passTrimmed(
      SubscriptionId group, Map<SubscriptionId, Subscribed> before) {
    long startOffset = log.startOffset();
    return skipTrimmed(
        group,
        startOffset,
        slice -> before.containsKey(slice) && before.get(slice).position() >= startOffset);
  }

  /** See {@link io.raftlog.RaftLog#skip}. */
  public CompletableFuture<Void> skip(SubscriptionId group, long offset) {
    return existing(group, Mode.SKIP)
        .thenCompose(
            slices ->
                offset < log.startOffset() && lowestPosition(group) <= offset
                    ? skipTrimmed(group, log.startOffset())
                    : skipOne(group, slices, offset));
  }

  /**
   * Moves each slice whose next record was trimmed to the log's start offset. The other slices keep
   * their committed offsets.
   */
  CompletableFuture<Void> skipTrimmed(SubscriptionId group, long startOffset) {
    return skipTrimmed(group, startOffset, slice -> true);
  }

  private CompletableFuture<Void> skipTrimmed(
      SubscriptionId group, long startOffset, Predicate<SubscriptionId> mayMove) {
    CompletableFuture<?>[] moves =
        slicesOf(group).stream()
            .sorted(Comparator.comparingInt(SubscriptionId::sliceIndex))
            .filter(slice -> log.positions().positionOf(slice) < startOffset && mayMove.test(slice))
            .map(slice -> tryAdvance(slice, startOffset))
            .toArray(CompletableFuture<?>[]::new);
    return moves.length == 0
        ? done()
        : CompletableFuture.allOf(moves)
            .thenCompose(tried -> offsets.caughtUp())
            .thenCompose(end -> skipTrimmed(group, startOffset, mayMove));
  }

  /**
   * Takes ownership of a slice and commits an offset. The commit has no effect if the slice's
   * consumer takes the slice back between the two steps.
   */
  private CompletableFuture<Void> tryAdvance(SubscriptionId slice, long offset) {
    Subscribed known = log.positions().get(slice);
    if (known == null) {
      return done();
    }
    return log.append(ControlRun.Claim.keepingKeys(slice, known.generation(), nonces.getAsLong()))
        .thenCompose(
            claim ->
                claim.isDone()
                    ? log.skipTrimmed(new ControlRun.Position(slice, claim.currentEpoch(), offset))
                        .thenAccept(moved -> {})
                    : done());
  }

  private CompletableFuture<Void> skipOne(
      SubscriptionId group, List<SubscriptionId> all, long offset) {
    return isNext(group, all, offset)
        .thenCompose(
            isNext -> {
              if (!isNext) {
                throw new IllegalStateException(
                    "subscription \"%s\" has no slice at offset %s, so nothing was skipped; its committed offset is %s"
                        .formatted(
                            Printable.of(group),
                            offset,
                            log.positions().groups().positions().get(group.toString())));
              }
              return seek(group, Mode.SKIP, 0, offset);
            });
  }

  /**
   * Whether a record is the next record of its slice or of its waiting key. If the record cannot be
   * read, any slice that continues at its offset counts.
   */
  private CompletableFuture<Boolean> isNext(
      SubscriptionId group, List<SubscriptionId> slices, long offset) {
    if (offset < 0 || offset >= log.endOffset()) {
      return CompletableFuture.completedFuture(false);
    }
    return log.read(offset, ReadOptions.DEFAULT.withMaxRecords(1), null)
        .thenApply(
            result ->
                result.records().stream()
                    .anyMatch(
                        record ->
                            record.offset() == offset && isNext(group, slices.size(), record)))
        .exceptionally(unreadable -> statesOf(slices).anyMatch(known -> known.isNext(offset)));
  }

  private boolean isNext(SubscriptionId group, int slices, LogRecord record) {
    Subscribed known = log.positions().get(group.slice(Batch.sliceOf(record, slices), slices));
    if (known == null) {
      return false;
    }
    KeyProgress keys = known.keys();
    return keys == null
        ? known.position() == record.offset()
        : keys.isNext(Slicing.hashOf(record.key(), record.offset()), record.offset());
  }

  /** See {@link io.raftlog.RaftLog#removeSubscription}. */
  public CompletableFuture<Void> remove(SubscriptionId group) {
    return lookUp(group, Mode.REMOVE)
        .thenCompose(known -> slicesOf(group).isEmpty() ? done() : seek(group, Mode.REMOVE, 0, 0));
  }

  /** Completes when {@link #slicesOf} tells whether a group exists. */
  private CompletableFuture<Void> lookUp(SubscriptionId group, Mode change) {
    return offsets
        .caughtUp()
        .thenCompose(
            end ->
                slicesOf(group).isEmpty()
                    ? log.checkMayRead(group, change).thenAccept(may -> {})
                    : done());
  }

  /** See {@link io.raftlog.RaftLog#pause} and {@link io.raftlog.RaftLog#resume}. */
  public CompletableFuture<Void> setPaused(SubscriptionId group, boolean isPaused) {
    return existing(group, isPaused ? Mode.PAUSE : Mode.RESUME)
        .thenCompose(
            slices -> {
              if (log.positions().marks().isPaused(group) == isPaused) {
                return done();
              }
              // End the waits while the group is still paused, so that no new owner continues them.
              return isPaused
                  ? seek(group, Mode.PAUSE, 0, 0)
                  : waits.end(group).thenCompose(ended -> seek(group, Mode.RESUME, 0, 0));
            });
  }

  /**
   * Tries once to change a group's slice count. Returns false if another seek or a removal came
   * first. If all slices are at the same offset and no key waits, the change needs no marks of the
   * old slices' progress.
   */
  CompletableFuture<Boolean> tryDivide(SubscriptionId group, int slices) {
    // Read the last seek first, so that a later removal fences our seek, which would otherwise
    // create the group again.
    long lastSeek = lastSeek();
    List<Long> positions =
        slicesOf(group).stream().map(log.positions()::positionOf).distinct().toList();
    if (positions.size() > 1 || statesOf(slicesOf(group)).anyMatch(known -> known.keys() != null)) {
      return trySeek(lastSeek, group, Mode.RESLICE, slices, 0);
    }
    return positions.isEmpty() || positions.get(0) < 0
        ? CompletableFuture.completedFuture(false)
        : trySeek(lastSeek, group, Mode.SLICE, slices, positions.get(0));
  }

  /**
   * Creates a group at an offset, unless the group exists. This instance must have caught up.
   *
   * <p>Creating several slices needs a seek entry, but a log accepts only one seek per round trip.
   * The instance's appends are waiting for the group, so a failed seek is not retried. The group is
   * instead created with one slice, and its first owner changes the slice count.
   */
  CompletableFuture<Void> create(SubscriptionId group, int slices, long offset) {
    if (slices == 1) {
      return createPlain(group, offset);
    }
    // Read the last seek before checking for the group, so that our seek is fenced if another seek
    // creates the group after the check.
    long lastSeek = lastSeek();
    if (!slicesOf(group).isEmpty()) {
      return done();
    }
    return trySeek(lastSeek, group, Mode.SLICE, slices, offset)
        .thenCompose(isDone -> isDone ? done() : createPlain(group, offset));
  }

  /**
   * Creates a subscription without slices. If another instance creates the group first, its offset
   * applies.
   */
  private CompletableFuture<Void> createPlain(SubscriptionId group, long offset) {
    return log.append(new ControlRun.Claim(group, 0, nonces.getAsLong(), offset))
        .thenAccept(outcome -> checkFits(group, outcome));
  }

  /**
   * Creates a group, unless it exists, and makes the log track how far the group's external store
   * (such as a database) has committed. The group has one slice until its first owner changes the
   * slice count.
   */
  CompletableFuture<Void> createTracked(SubscriptionId group, long offset) {
    return log.append(new ControlRun.Claim(group, 0, nonces.getAsLong(), offset, true))
        .thenAccept(outcome -> checkFits(group, outcome));
  }

  /** Repeats a seek to the earliest record if a concurrent trim has removed that record. */
  private CompletableFuture<Long> retryIfTrimmed(SubscriptionId group, StartAt to, long offset) {
    boolean isOvertaken =
        to.kind() == StartAt.Kind.EARLIEST && lowestPosition(group) < log.startOffset();
    return isOvertaken ? move(group, to) : CompletableFuture.completedFuture(offset);
  }

  /** The lowest committed offset of a group, or {@code Long.MAX_VALUE} if it does not exist. */
  long lowestPosition(SubscriptionId group) {
    return log.positions().groups().positions().getOrDefault(group.toString(), Long.MAX_VALUE);
  }

  private CompletableFuture<List<SubscriptionId>> existing(SubscriptionId group, Mode change) {
    return lookUp(group, change)
        .thenApply(
            known -> {
              List<SubscriptionId> slices = slicesOf(group);
              if (slices.isEmpty()) {
                throw new IllegalArgumentException(
                    "log %s has no subscription \"%s\""
                        .formatted(log.logId(), Printable.of(group)));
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

  /** Appends a seek, and retries if another seek on the log came first. */
  private CompletableFuture<Void> seek(SubscriptionId group, Mode mode, int slices, long position) {
    return trySeek(lastSeek(), group, mode, slices, position)
        .thenCompose(isDone -> isDone ? done() : seek(group, mode, slices, position));
  }

  private long lastSeek() {
    return lastSeek(log);
  }

  /** Returns a number that changes with each seek on a log. */
  static long lastSeek(LogPort log) {
    return log.positions().logMarks().lastSeekIndex();
  }

  private CompletableFuture<Boolean> trySeek(
      long replaces, SubscriptionId group, Mode mode, int slices, long position) {
    return log.append(
            new ControlRun.Seek(replaces, nonces.getAsLong(), group, mode, slices, position))
        .thenApply(
            outcome -> {
              checkFits(group, outcome);
              return outcome.isDone();
            });
  }

  private static void checkFits(SubscriptionId group, ControlOutcome outcome) {
    if (outcome.answer() == PositionTable.Answer.FULL) {
      throw new TooManySubscriptionsException(group.toString(), PositionTable.MAX_SUBSCRIPTIONS);
    }
  }

  private Stream<Subscribed> statesOf(List<SubscriptionId> slices) {
    return slices.stream().map(log.positions()::get).filter(Objects::nonNull);
  }

  private List<SubscriptionId> slicesOf(SubscriptionId group) {
    return log.positions().slicesOf(group);
  }

  private static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
