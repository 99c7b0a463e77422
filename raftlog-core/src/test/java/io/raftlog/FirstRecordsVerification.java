package io.raftlog;

import java.util.concurrent.Flow;

/**
 * Adapts a log's endless publisher to the Reactive Streams TCK tests that need completion, by
 * completing after a given number of records. {@link PublisherTckTest} runs this class.
 */
public final class FirstRecordsVerification extends PublisherVerification {
  @Override
  public Flow.Publisher<LogRecord> createFlowPublisher(long elements) {
    Flow.Publisher<LogRecord> all = super.createFlowPublisher(elements);
    return subscriber -> all.subscribe(subscriber == null ? null : new First(subscriber, elements));
  }

  @Override
  public long maxElementsFromPublisher() {
    return Long.MAX_VALUE - 1;
  }

  /** Forwards a given number of records, then cancels the subscription and signals completion. */
  private static final class First implements Flow.Subscriber<LogRecord> {
    private final Flow.Subscriber<? super LogRecord> subscriber;
    private Flow.Subscription subscription;
    private long left;

    First(Flow.Subscriber<? super LogRecord> subscriber, long count) {
      this.subscriber = subscriber;
      this.left = count;
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription = given;
      subscriber.onSubscribe(given);
      if (left == 0) {
        complete();
      }
    }

    @Override
    public void onNext(LogRecord record) {
      subscriber.onNext(record);
      if (--left == 0) {
        complete();
      }
    }

    private void complete() {
      subscription.cancel();
      subscriber.onComplete();
    }

    @Override
    public void onError(Throwable thrown) {
      subscriber.onError(thrown);
    }

    @Override
    public void onComplete() {
      throw new AssertionError("a log does not complete");
    }
  }
}
