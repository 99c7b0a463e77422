package io.raftlog.internal.handles;

import io.raftlog.Consistency;
import io.raftlog.Feed;
import io.raftlog.LogRecord;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLog;
import io.raftlog.internal.replica.port.LogDroppedException;
import io.raftlog.internal.subscription.CatchUps;
import io.raftlog.internal.subscription.ProgressSubscription;
import io.raftlog.internal.support.FeedEnd;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes a publisher's records to a consumer. Called by one thread of the publisher at a time. */
public final class RecordFeed implements Feed, Flow.Subscriber<LogRecord> {
  private static final Logger LOG = LoggerFactory.getLogger(RecordFeed.class);

  private final RaftLog log;
  private final String logId;
  private final Consumer<? super LogRecord> consumer;
  private final FeedEnd ended;
  private final CatchUps catchUps;

  /** Null if the publisher is not raftlog's own. */
  private volatile @Nullable ProgressSubscription progress;

  public RecordFeed(RaftLog log, Consumer<? super LogRecord> consumer) {
    this.log = log;
    this.logId = log.id();
    this.ended = new FeedEnd("log=" + logId + " a subscriber");
    this.catchUps = new CatchUps("the subscriber of log " + logId, ended);
    this.consumer = Objects.requireNonNull(consumer, "consumer must not be null");
  }

  @Override
  public CompletableFuture<Void> ended() {
    return ended;
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    ProgressSubscription source = progress;
    return source == null
        ? Feed.super.caughtUp()
        : catchUps.start(
            () -> log.endOffset(Consistency.LINEARIZABLE), () -> source.reportTo(catchUps));
  }

  @Override
  public void close() {
    ended.close();
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    if (subscription instanceof ProgressSubscription source) {
      progress = source;
    }
    var unused = ended.whenComplete((closed, thrown) -> subscription.cancel());
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(LogRecord record) {
    try {
      if (!ended.isDone()) {
        consumer.accept(record);
      }
    } catch (Throwable e) {
      try {
        LOG.error(
            "log={} offset={} a subscriber was stopped because its callback threw an exception",
            logId,
            record.offset(),
            e);
      } finally {
        ended.fail(e); // Even if logging runs out of memory.
      }
    }
  }

  @Override
  public void onError(Throwable failure) {
    try {
      if (!(failure instanceof NodeClosedException
          || failure.getCause() instanceof LogDroppedException)) {
        LOG.error(
            "log={} a subscriber was stopped because the log could not be read", logId, failure);
      }
    } finally {
      ended.fail(failure);
    }
  }

  @Override
  public void onComplete() {
    close();
  }
}
