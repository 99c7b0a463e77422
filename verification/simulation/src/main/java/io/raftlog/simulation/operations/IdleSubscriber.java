package io.raftlog.simulation.operations;

import io.raftlog.LogFailedException;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.SubscribeOptions;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * A subscriber that requests no records. It has no pending read that could fail, so it learns of
 * its log's deletion only if its node or client tells it.
 */
final class IdleSubscriber implements Flow.Subscriber<LogRecord> {
  private @Nullable Throwable failure;

  private IdleSubscriber() {}

  static IdleSubscriber of(RaftLog log) {
    IdleSubscriber subscriber = new IdleSubscriber();
    log.subscribe(StartAt.earliest(), SubscribeOptions.DEFAULT).subscribe(subscriber);
    return subscriber;
  }

  boolean hasLostItsLog() {
    return failure instanceof LogFailedException;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {}

  @Override
  public void onNext(LogRecord record) {
    throw new AssertionError("a subscriber without demand received " + record);
  }

  @Override
  public void onError(Throwable thrown) {
    failure = thrown;
  }

  @Override
  public void onComplete() {}
}
