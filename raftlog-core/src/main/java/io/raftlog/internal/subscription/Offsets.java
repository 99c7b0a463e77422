package io.raftlog.internal.subscription;

import io.raftlog.Consistency;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.StartAt;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.support.TaskTimer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Looks up offsets in one log, for example by time, and waits for this node to catch up with them.
 * Thread-safe.
 */
public final class Offsets {
  private static final ReadOptions LINEARIZABLE =
      ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);

  /**
   * When a caller asked to start.
   *
   * @param wallMillis the time by this instance's wall clock, which may be wrong
   * @param nanos the time by this instance's monotonic clock
   * @param nowNanos reads that monotonic clock
   * @param knownEnd the log's end offset as this instance knew it then, which may have been stale
   */
  public record Moment(long wallMillis, long nanos, LongSupplier nowNanos, long knownEnd) {
    /**
     * Converts this moment to the leader's clock, which gives the records their timestamps. The
     * leader's clock showed {@code leaderMillis} at some time between {@code askedNanos} and now,
     * so the result lies in a range as wide as that round trip. A correct wall clock identifies the
     * time within the range. Otherwise the earliest time is returned, which skips no later record.
     */
    long byLeadersClock(long leaderMillis, long askedNanos) {
      long earliest = leaderMillis + Math.floorDiv(nanos - nowNanos.getAsLong(), 1_000_000);
      long latest = leaderMillis - (askedNanos - nanos) / 1_000_000;
      return earliest <= wallMillis && wallMillis <= latest ? wallMillis : earliest;
    }
  }

  private final LogPort log;

  public Offsets(LogPort log) {
    this.log = log;
  }

  /** Resolves a {@link StartAt} to an offset, using this node's view of the log. */
  public CompletableFuture<Long> of(StartAt start) {
    return switch (start.kind()) {
      case EARLIEST -> log.currentEnd().thenApply(end -> log.startOffset());
      case LATEST -> log.currentEnd();
      case OFFSET -> CompletableFuture.completedFuture(start.offset());
      case TIME -> at(start.time().orElseThrow());
    };
  }

  /**
   * Resolves a {@link StartAt} that was given at an earlier moment. This instance must have caught
   * up since then. The current end would skip the records that others have appended meanwhile.
   */
  public CompletableFuture<Long> of(StartAt start, Moment given) {
    if (start.kind() != StartAt.Kind.LATEST) {
      return of(start);
    }
    long knownEnd = given.knownEnd();
    return log.currentEnd()
        .thenCompose(
            end ->
                end <= knownEnd
                    ? CompletableFuture.completedFuture(end)
                    : timestampOf(given)
                        .thenCompose(log::offsetAt)
                        .thenApply(found -> Math.max(found, knownEnd)));
  }

  /** Returns the timestamp that a record would have received at an earlier moment. */
  private CompletableFuture<Long> timestampOf(Moment given) {
    long askedNanos = given.nowNanos().getAsLong();
    return log.leaderMillis(catchingUp())
        .thenApply(millis -> given.byLeadersClock(millis, askedNanos));
  }

  /**
   * Resolves a {@link StartAt} that was given at an earlier moment, and first catches up if records
   * that this instance lacks could change the result.
   */
  public CompletableFuture<Long> confirm(StartAt start, Moment given) {
    return switch (start.kind()) {
      case EARLIEST, OFFSET -> of(start);
      case LATEST -> caughtUp().thenCompose(done -> of(start, given));
      case TIME -> {
        long end = log.endOffset();
        yield of(start)
            .thenCompose(
                found ->
                    found < end
                        ? CompletableFuture.completedFuture(found)
                        : caughtUp().thenCompose(done -> of(start)));
      }
    };
  }

  /** Returns the current moment, given this instance's wall clock and monotonic clock. */
  public Moment now(long wallMillis, TaskTimer timer) {
    return new Moment(wallMillis, timer.nowNanos(), timer::nowNanos, log.endOffset());
  }

  /** See {@link io.raftlog.RaftLog#offsetAt}. */
  public CompletableFuture<Long> at(Instant time) {
    return log.offsetAt(epochMillis(time));
  }

  /** Rounds down, as timestamps do. Rounding up would skip a record appended just after it. */
  private static long epochMillis(Instant time) {
    if (time.getEpochSecond() >= Long.MAX_VALUE / 1000) {
      return Long.MAX_VALUE;
    }
    if (time.getEpochSecond() < 0) {
      return 0;
    }
    return time.toEpochMilli();
  }

  /**
   * Completes when this node has applied the log up to {@code offset}. Fails with {@link
   * OffsetOutOfRangeException} only when a leader confirms that the log ends before it: the caller
   * may have read further on another node while this one lags.
   */
  public CompletableFuture<?> awaitEnd(long offset) {
    return offset <= log.endOffset()
        ? CompletableFuture.completedFuture(offset)
        : readEnd(LINEARIZABLE)
            .thenAccept(
                found -> {
                  if (offset > found.endOffset()) {
                    throw new OffsetOutOfRangeException(
                        offset, found.startOffset(), found.endOffset());
                  }
                });
  }

  /**
   * Completes when this node has applied everything that was committed on any node before the call.
   * A caller waits for this before it takes over a producer id or a subscription. Otherwise the
   * following could happen:
   *
   * <ol>
   *   <li>A node that was down for a long time registers a producer; the leader fences the current
   *       owner.
   *   <li>The node learns the outcome only when its own replica applies the registration, which
   *       takes hours of catching up.
   *   <li>Until then no client can use the id.
   * </ol>
   */
  public CompletableFuture<?> caughtUp() {
    return readEnd(catchingUp());
  }

  private ReadOptions catchingUp() {
    return LINEARIZABLE.withTimeout(Duration.ofNanos(log.appendTimeoutNanos()));
  }

  public CompletableFuture<ReadResult> readEnd(ReadOptions readOptions) {
    return log.readEnd(readOptions);
  }
}
