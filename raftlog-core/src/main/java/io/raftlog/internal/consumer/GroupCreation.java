package io.raftlog.internal.consumer;

import io.raftlog.StartAt;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.subscription.Offsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a consumer's subscription unless it exists, without waiting for an assignment or for the
 * dead-letter log. Attempts must not overlap, but may run on any thread.
 *
 * <p>{@code consume} starts the creation immediately. Until the subscription is committed, the
 * log's {@code AppendGate} holds the instance's appends and commands. If the slices cannot be
 * created at the first try, a plain subscription keeps the records, and its first owner divides it.
 *
 * <p>A consumer never creates its group a second time, because the new group would receive the
 * log's history again. If the group has been removed since an attempt succeeded, the next attempt
 * fails with {@link SubscriptionFencedException}.
 */
final class GroupCreation {
  private static final Logger LOG = LoggerFactory.getLogger(GroupCreation.class);
  private static final long NONE = -1;

  private final ConsumeCall call;
  private final Offsets offsets;
  private final Seeks seeks;

  /**
   * The start offset in the last request to create the group, or {@link #NONE}. It is kept after a
   * failed attempt, because that request may still have created the group.
   */
  private volatile long proposedOffset = NONE;

  /** When {@code consume} was called; null once the group has existed. */
  private volatile Offsets.@Nullable Moment called;

  GroupCreation(ConsumeCall call) {
    this.call = call;
    this.offsets = new Offsets(call.log());
    this.seeks = new Seeks(call.log(), call.ports());
    this.called = offsets.now(call.ports().wallMillis(), call.ports().threads().timer());
  }

  /**
   * Makes one attempt to create the subscription. The future completes when the subscription is
   * durable. After a failure, this method can be called again.
   */
  CompletableFuture<Void> attempt() {
    return offsets
        .caughtUp()
        .thenCompose(end -> createIfMissing())
        .thenCompose(exists -> followTrim())
        .thenRun(
            () -> {
              proposedOffset = NONE;
              called = null;
            });
  }

  private CompletableFuture<Void> createIfMissing() {
    if (exists()) {
      return CompletableFuture.completedFuture(null);
    }
    Offsets.Moment given = called;
    if (given == null) {
      return failIfRemoved();
    }
    return offsets
        .of(call.options().start(), given)
        .thenCompose(offset -> offsets.awaitEnd(offset).thenApply(known -> offset))
        .thenCompose(
            offset -> {
              proposedOffset = offset;
              return create(offset);
            });
  }

  /** Whether the group exists in this instance's view of the log, which may be outdated. */
  boolean exists() {
    return !call.log().positions().slicesOf(call.group()).isEmpty();
  }

  private CompletableFuture<Void> failIfRemoved() {
    // A client that has lost the permission to read sees no group either, but cannot search the
    // log.
    return call.log()
        .offsetAt(Long.MAX_VALUE)
        .thenCompose(end -> offsets.caughtUp())
        .thenRun(
            () -> {
              if (!exists()) {
                throw new SubscriptionFencedException(
                    call.group().toString(),
                    "was removed from log %s, so this consumer has ended. To start a new consumer group with that name, call consume again or restart this instance"
                        .formatted(call.logId()));
              }
            });
  }

  private CompletableFuture<Void> create(long offset) {
    int slices = call.options().slices();
    if (call.store().isEmpty()) {
      return seeks.create(call.group(), slices, offset);
    }
    return seeks.createTracked(call.group(), offset);
  }

  /**
   * Moves a new group to the start of the log if its start offset was trimmed while the group was
   * being created.
   */
  private CompletableFuture<Void> followTrim() {
    long startOffset = call.log().startOffset();
    long position = proposedOffset == NONE ? startOffset : seeks.lowestPosition(call.group());
    if (position >= startOffset
        || position > proposedOffset
        || call.options().start().kind() == StartAt.Kind.OFFSET) {
      return CompletableFuture.completedFuture(null);
    }
    LOG.warn(
        "{} starts after records that were trimmed while its subscription was being created: from={} to={}",
        call.label(),
        position,
        startOffset);
    return seeks.skipTrimmed(call.group(), startOffset);
  }
}
