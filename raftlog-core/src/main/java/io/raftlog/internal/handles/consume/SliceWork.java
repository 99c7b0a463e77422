package io.raftlog.internal.handles.consume;

import io.raftlog.ConsumerStatus;
import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.OnTrimmed;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.support.Futures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of a consumer's slices: claim, deliveries, retries, dead letters, commits, and release.
 * Owned by the consumer's serial tasks.
 */
final class SliceWork {
  private static final Logger LOG = LoggerFactory.getLogger(SliceWork.class);

  /** The least time between two commits of a busy slice: each takes an fsync on every node. */
  private static final long COMMIT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ConsumeCall call;
  private final Executor serial;
  private final LongSupplier leaseEnd;
  private final Consumer<Throwable> onLogFailure;
  private final LongAdder handled = new LongAdder();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong letters = new AtomicLong();
  private int deliveries;
  private boolean areCommitsPaused;

  /** Takes a listener for failed calls of the log, each of which retires its slice. */
  SliceWork(
      ConsumeCall call, Executor serial, LongSupplier leaseEnd, Consumer<Throwable> onLogFailure) {
    this.call = call;
    this.serial = serial;
    this.leaseEnd = leaseEnd;
    this.onLogFailure = onLogFailure;
  }

  /** Any thread. */
  ConsumerStatus withCounts(ConsumerStatus status) {
    return new ConsumerStatus(
        status.name(),
        status.node(),
        status.state(),
        status.slices(),
        handled.sum(),
        failures.get(),
        letters.get(),
        status.blockedOffset(),
        status.problem());
  }

  /** Claims a slice when its subscription exists. */
  void claim(Slice slice, CompletableFuture<?> arranged, Runnable onClaimed) {
    DeadLetters deadLetters =
        call.options()
            .deadLetters()
            .map(target -> new DeadLetters(call, slice, target))
            .orElse(null);
    slice.deadLetters = deadLetters;
    CompletableFuture<?> ready =
        deadLetters == null ? arranged : arranged.thenCompose(done -> deadLetters.takeOver());
    CompletableFuture<ControlOutcome> claimed = ready.thenCompose(done -> appendClaim(slice));
    CompletableFuture<Long> position =
        claimed.thenCompose(
            claim ->
                deadLetters == null
                    ? CompletableFuture.completedFuture(claim.next())
                    : deadLetters.settle(
                        claim.next(), offset -> commit(slice, claim.inForce(), offset)));
    var unused =
        position.whenCompleteAsync(
            (at, thrown) -> {
              if (slice.isRetired && deadLetters != null) {
                deadLetters.close(); // the slice may have been let go before they were opened
              }
            },
            serial);
    await(
        slice,
        position,
        at -> {
          slice.claimed(claimed.join().inForce(), at);
          onClaimed.run();
        });
  }

  private CompletableFuture<ControlOutcome> appendClaim(Slice slice) {
    Subscribed known = call.log().positions().get(slice.id);
    return known == null || slice.isRetired
        ? CompletableFuture.failedFuture(fenced())
        : append(new ControlRun.Claim(slice.id, known.generation(), call.ports().nonce(), 0));
  }

  private CompletableFuture<ControlOutcome> commit(Slice slice, long generation, long position) {
    return append(new ControlRun.Position(slice.id, generation, position));
  }

  private CompletableFuture<ControlOutcome> append(ControlRun run) {
    return call.log()
        .append(run)
        .thenApply(
            outcome -> {
              if (!outcome.isDone()) {
                throw fenced();
              }
              return outcome;
            });
  }

  private SubscriptionFencedException fenced() {
    return new SubscriptionFencedException(call.group().toString());
  }

  /** Ends a slice's work with a call of the log. */
  private <T> void await(Slice slice, CompletableFuture<T> future, Consumer<T> then) {
    var unused =
        future.whenCompleteAsync(
            (value, thrown) -> {
              slice.work = Slice.Work.NONE;
              if (thrown == null) {
                then.accept(value);
              } else {
                retire(slice, thrown);
              }
            },
            serial);
  }

  private void retire(Slice slice, Throwable thrown) {
    slice.isRetired = true;
    onLogFailure.accept(Futures.cause(thrown));
  }

  /**
   * Begins the deliveries and commits that are due. Slices with older records get a thread first.
   */
  void advance(Collection<Slice> slices) {
    List<Slice> waiting = new ArrayList<>();
    boolean hasCommitted = false;
    for (Slice slice : slices) {
      slice.isPaused = slice.isPaused && call.nowNanos() - slice.resumeNanos < 0;
      if (slice.work == Slice.Work.NONE && slice.generation != 0 && !slice.isRetired) {
        Slice.Chunk next = slice.chunks.peek();
        slice.position = next == null ? slice.cursor : next.records().get(0).offset();
        slice.isRetired = slice.position >= slice.endOffset;
        if (next != null) {
          waiting.add(slice);
        }
      }
      hasCommitted |=
          (slice.isRetired || (slice.isCommitDue && !areCommitsPaused)) && tryCommit(slice);
    }
    if (hasCommitted && !areCommitsPaused) {
      areCommitsPaused = true;
      call.ports()
          .threads()
          .executeLater(() -> serial.execute(() -> areCommitsPaused = false), COMMIT_PAUSE_NANOS);
    }
    waiting.sort(Comparator.comparingLong(slice -> slice.position));
    waiting.stream()
        .limit(Math.min(call.options().threads(), call.options().slices()) - deliveries)
        .forEach(this::deliver);
  }

  private boolean tryCommit(Slice slice) {
    if (slice.isCommitting) {
      return false;
    }
    slice.isCommitDue = false; // first: a delivery sets it after the position
    long position = slice.position;
    if (position <= slice.committed || slice.isFenced(call.log())) {
      return false;
    }
    slice.isCommitting = true;
    var unused =
        commit(slice, slice.generation, position)
            .whenCompleteAsync(
                (outcome, thrown) -> {
                  slice.isCommitting = false;
                  // After a failure no commit is tried again: the next claim finds the position.
                  slice.committed =
                      thrown == null ? Math.max(slice.committed, position) : Long.MAX_VALUE;
                  if (thrown != null) {
                    retire(slice, thrown);
                  }
                },
                serial);
    return true;
  }

  private void deliver(Slice slice) {
    Delivery delivery = new Delivery(call, slice);
    slice.work = Slice.Work.DELIVERY;
    slice.movedNanos = call.nowNanos();
    deliveries++;
    call.ports()
        .threads()
        .execute(
            () -> {
              Delivery.Failed failed = delivery.run(leaseEnd, records -> handled(slice, records));
              serial.execute(() -> delivered(slice, failed));
            });
  }

  /** The handler's thread. */
  private void handled(Slice slice, int records) {
    handled.add(records);
    if (!slice.isCommitDue) {
      slice.isCommitDue = true;
      serial.execute(() -> {});
    }
  }

  /** Ends a retired slice's delivery without waiting for the handler. */
  void abandon(Slice slice) {
    LOG.warn(
        "{} offset={} goes on without a call of the handler that has not returned",
        call.label(),
        slice.position);
    delivered(slice, null);
  }

  private void delivered(Slice slice, Delivery.@Nullable Failed failed) {
    if (slice.work != Slice.Work.DELIVERY) {
      return; // abandoned
    }
    deliveries--;
    slice.work = Slice.Work.NONE;
    slice.chunks.remove().release().run();
    // A shutdown may have caused the failure, so the next owner tries without prejudice.
    slice.isRetired |= failed != null && call.nowNanos() - leaseEnd.getAsLong() >= 0;
    if (failed != null && !slice.isRetired) {
      handlerFailed(slice, failed);
    }
  }

  /** The record is read again after the pause, so a blocked slice holds no memory. */
  private void handlerFailed(Slice slice, Delivery.Failed failed) {
    failures.incrementAndGet();
    LogRecord first = failed.records().get(0);
    slice.restartAt(first.offset());
    slice.isCommitDue = true; // an operator skips the record at the committed position
    if (failed.records().size() > 1) {
      slice.singlyUntil = failed.records().get(failed.records().size() - 1).offset() + 1;
      LOG.warn(
          "{} offset={} a batch has failed; its records follow one by one",
          call.label(),
          first.offset(),
          failed.cause());
      pause(slice, 1);
      return;
    }
    slice.failed(first.offset(), failed.cause().getClass().getName());
    DeadLetters deadLetters = slice.deadLetters;
    slice.isFailureBounded = deadLetters != null;
    if (deadLetters != null
        && (slice.failures >= call.options().attempts() || !failed.isWorthRetrying())) {
      giveUp(slice, deadLetters, first, failed.cause());
    } else {
      LOG.warn(
          "{} offset={} attempt {} has failed",
          call.label(),
          first.offset(),
          slice.failures,
          failed.cause());
      pause(slice, slice.failures);
    }
  }

  private void giveUp(Slice slice, DeadLetters deadLetters, LogRecord record, Throwable cause) {
    slice.work = Slice.Work.DEAD_LETTER;
    long generation = slice.generation;
    await(
        slice,
        deadLetters.move(record, cause, offset -> commit(slice, generation, offset)),
        moved -> {
          letters.incrementAndGet();
          LOG.error(
              "{} offset={} moved to log {}",
              call.label(),
              record.offset(),
              call.options().deadLetters().orElseThrow(),
              cause);
          slice.restartAt(record.offset() + 1);
          slice.committed = Math.max(slice.committed, slice.position);
        });
  }

  /** Handles a failed read at a slice's cursor. */
  void readFailed(Slice slice, Throwable cause) {
    OnTrimmed onTrimmed = call.options().onTrimmed();
    if (cause instanceof OffsetTrimmedException trimmed && onTrimmed != OnTrimmed.FAIL) {
      long next = onTrimmed == OnTrimmed.EARLIEST ? trimmed.startOffset() : call.log().endOffset();
      LOG.warn("{} skips trimmed records: from={} to={}", call.label(), slice.cursor, next);
      slice.cursor = next;
      slice.isCommitDue = true;
      return;
    }
    if (Failure.of(cause).retry() == Failure.Retry.LATER) {
      pause(slice, 1);
      return;
    }
    slice.failed(slice.cursor, cause.toString());
    if (call.log().status().isAlive()) {
      LOG.warn(
          "{} offset={} cannot be read, and is tried again: {}",
          call.label(),
          slice.cursor,
          cause.toString());
    }
    pause(slice, slice.failures);
  }

  private void pause(Slice slice, long failuresInARow) {
    long nanos = call.backoffNanos(failuresInARow);
    slice.isPaused = true;
    slice.resumeNanos = call.nowNanos() + nanos;
    // A tick ends a longer pause. A task for it would keep the timer of a closed node alive.
    if (nanos < Consumers.TICK_NANOS) {
      call.ports().threads().executeLater(() -> serial.execute(() -> {}), nanos);
    }
  }

  /**
   * Lets a retired slice go when nothing of it is under way, and returns whether it did. A consumer
   * that ends does not wait for a claim: that has nothing to commit, and may lack a majority.
   */
  boolean tryRelease(Slice slice, boolean isEnding) {
    boolean isIdle = slice.work == Slice.Work.NONE || (isEnding && slice.work == Slice.Work.CLAIM);
    if (!slice.isRetired || !isIdle || slice.isCommitting) {
      return false;
    }
    slice.restartAt(slice.position);
    if (slice.deadLetters != null) {
      slice.deadLetters.close();
    }
    return true;
  }
}
