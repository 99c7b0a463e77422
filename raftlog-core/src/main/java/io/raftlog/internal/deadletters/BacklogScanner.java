package io.raftlog.internal.deadletters;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlog.Feed;
import io.raftlog.GroupStatus;
import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.shared.Backlog.KeyAges;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.support.Futures;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Measures a log's backlog (each consumer group's lag in time, and the pending dead-letter records)
 * from the local replica, without blocking. Its reads are not reported to observers. Any thread may
 * call it. Only one measurement runs at a time, so the mutable fields need no lock.
 */
public final class BacklogScanner {
  private static final int PAGE_RECORDS = 1_000;

  /**
   * See {@link io.raftlog.internal.shared.Backlog}.
   *
   * @param endOffset the offset up to which the log was examined
   */
  public record Result(Ages ages, Map<String, Map<String, Long>> deadLetters, long endOffset) {}

  /** The parts of a {@link Result} that need the timestamps of records. */
  public record Ages(Map<String, Duration> lagTimes, Map<String, KeyAges> keyAges) {}

  /** Identifies the state of the subscriptions' owners. A checkpoint replaces the table. */
  private record Owners(PositionTable table, long changes) {}

  private final RaftLog api;
  private final ReplicaBackend log;
  private final LongSupplier wallClock;
  private final AtomicReference<@Nullable CompletableFuture<Result>> running =
      new AtomicReference<>();
  private final DeadLetterIndex index = new DeadLetterIndex();

  /**
   * Caches the timestamp of the record at each committed offset, so that a consumer group that does
   * not advance causes no further reads.
   */
  private final Map<Long, Long> timestamps = new HashMap<>();

  private volatile boolean isDeadLetterLog;
  private volatile @Nullable Owners checkedOwners;
  private volatile long indexedOffset;

  public BacklogScanner(RaftLog api, ReplicaBackend log, LongSupplier wallClock) {
    this.wallClock = wallClock;
    this.api = api;
    this.log = log;
  }

  boolean isDeadLetterLog() {
    return isDeadLetterLog;
  }

  boolean isEmpty() {
    return log.endOffset() <= log.startOffset();
  }

  DeadLetterIndex index() {
    return index;
  }

  /**
   * Updates the index, and returns the offset that it covers. Completes immediately if the index is
   * current.
   */
  CompletableFuture<Long> scan(Executor executor) {
    long end = log.endOffset();
    // Read the owners first, because a measurement sets them after isDeadLetterLog.
    boolean isOrdinary = owners().equals(checkedOwners) && !isDeadLetterLog;
    return isOrdinary || indexedOffset >= end
        ? completedFuture(end)
        : completedFuture(executor)
            .thenComposeAsync(this::measure, executor)
            .thenApply(Result::endOffset);
  }

  private Owners owners() {
    PositionTable table = log.positions();
    return new Owners(table, table.ownerChanges());
  }

  /** Starts a measurement, or joins the running one. */
  public CompletableFuture<Result> measure(Executor executor) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    CompletableFuture<Result> other = running.compareAndExchange(null, result);
    if (other != null) {
      return other;
    }
    long endOffset = log.endOffset();
    var unused =
        completedFuture(endOffset)
            .thenCompose(end -> detectDeadLetters(end, executor))
            .thenCompose(done -> indexUpTo(endOffset, executor))
            .thenCompose(done -> measureAges())
            .thenApply(
                times ->
                    new Result(
                        times,
                        index.pending(log.startOffset(), log.positions().groups().positions()),
                        endOffset))
            .whenComplete(
                (measured, thrown) -> {
                  running.set(null);
                  if (thrown == null) {
                    result.complete(measured);
                  } else {
                    result.completeExceptionally(thrown);
                  }
                });
    return result;
  }

  /**
   * Determines whether this is a dead-letter log, so that ordinary logs are not scanned. The leader
   * marks such a log. A log that an earlier build has written may have no marker, and is recognized
   * by its producers or, since producer ids expire, by its first or last record. A consumer takes
   * ownership of an internal subscription on this log before it writes a dead-letter record, so the
   * check needs to be repeated only after some subscription's owner has changed.
   */
  private CompletableFuture<Void> detectDeadLetters(long end, Executor executor) {
    Owners owners = owners();
    if (isDeadLetterLog || owners.equals(checkedOwners) || end <= log.startOffset()) {
      return completedFuture(null);
    }
    return producers()
        .thenApplyAsync(
            ids ->
                owners.table().logMarks().hasDeadLetters()
                    || ids.stream().map(Object::toString).anyMatch(DeadLetterSource::isWriter),
            executor)
        .thenCompose(found -> found ? completedFuture(true) : isDeadLetter(log.startOffset()))
        .thenCompose(found -> found ? completedFuture(true) : isDeadLetter(end - 1))
        .thenAccept(
            found -> {
              isDeadLetterLog = found;
              checkedOwners = owners;
            });
  }

  /**
   * Returns the log's producer ids, which are read on the event loop. Returns an empty list if the
   * log closes first, since the loop may then never run that task.
   */
  private CompletableFuture<List<ProducerId>> producers() {
    CompletableFuture<List<ProducerId>> ids =
        CompletableFuture.supplyAsync(
            () -> log.replica().producers().ids(), log.replica().tasks().always());
    Feed watch = api.watchStatus(status -> {});
    var unused = watch.ended().whenComplete((done, thrown) -> ids.complete(List.of()));
    return ids.whenComplete((found, thrown) -> watch.close());
  }

  private CompletableFuture<Boolean> isDeadLetter(long offset) {
    return read(offset, 1)
        .thenApply(
            page ->
                page.records().stream()
                    .map(LogRecord::producerId)
                    .anyMatch(DeadLetterSource::isWriter));
  }

  private CompletableFuture<Void> indexUpTo(long end, Executor executor) {
    if (!isDeadLetterLog || indexedOffset >= end) {
      return completedFuture(null);
    }
    return read(indexedOffset, PAGE_RECORDS)
        .thenComposeAsync(
            page -> {
              page.records().forEach(index::add);
              indexedOffset = page.nextOffset();
              return indexUpTo(end, executor);
            },
            executor);
  }

  private CompletableFuture<Ages> measureAges() {
    Map<String, Long> offsets =
        log.positions().groups(kind -> !kind.isInternal() && !kind.isReplayProgress()).positions();
    Map<String, GroupStatus.WaitingKeys> waiting = new HashMap<>();
    if (!log.positions().groups().withKeys().isEmpty()) {
      api.groups()
          .forEach(group -> group.waitingKeys().ifPresent(keys -> waiting.put(group.name(), keys)));
    }
    Set<Long> distinct = new HashSet<>(offsets.values());
    for (GroupStatus.WaitingKeys keys : waiting.values()) {
      distinct.add(keys.oldestOffset());
      distinct.add(Collections.min(keys.aheadOffsets()));
    }
    long start = log.startOffset();
    distinct = distinct.stream().map(offset -> Math.max(offset, start)).collect(Collectors.toSet());
    timestamps.keySet().retainAll(distinct);
    List<Long> missing =
        distinct.stream()
            .filter(offset -> offset < log.endOffset() && !timestamps.containsKey(offset))
            .toList();
    CompletableFuture<Void> reads = completedFuture(null);
    for (long offset : missing) {
      reads =
          reads
              .thenCompose(done -> read(offset, 1))
              .thenAccept(
                  page ->
                      page.records().forEach(record -> timestamps.put(offset, record.timestamp())));
    }
    return reads.thenApply(done -> ages(offsets, waiting, start));
  }

  private Ages ages(
      Map<String, Long> offsets, Map<String, GroupStatus.WaitingKeys> waiting, long start) {
    long now = wallClock.getAsLong();
    LongFunction<Duration> ageAt =
        offset ->
            Duration.ofMillis(
                Math.max(0, now - timestamps.getOrDefault(Math.max(offset, start), now)));
    Ages ages = new Ages(new HashMap<>(), new HashMap<>());
    offsets.forEach((name, offset) -> ages.lagTimes().put(name, ageAt.apply(offset)));
    waiting.forEach(
        (name, keys) ->
            ages.keyAges()
                .put(
                    name,
                    new KeyAges(
                        ageAt.apply(keys.oldestOffset()),
                        ageAt.apply(Collections.min(keys.aheadOffsets())))));
    return ages;
  }

  /** Reads from the first retained record at or after an offset. */
  private CompletableFuture<ReadResult> read(long offset, int maxRecords) {
    return log.read(
            Math.max(offset, log.startOffset()),
            ReadOptions.DEFAULT.withMaxRecords(maxRecords),
            null)
        .exceptionallyCompose(
            thrown ->
                Futures.cause(thrown) instanceof OffsetTrimmedException trimmed
                        && trimmed.startOffset() > offset
                    ? read(trimmed.startOffset(), maxRecords)
                    : CompletableFuture.failedFuture(thrown));
  }
}
