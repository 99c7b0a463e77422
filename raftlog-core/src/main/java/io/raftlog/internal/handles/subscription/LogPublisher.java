package io.raftlog.internal.handles.subscription;

import io.raftlog.LogRecord;
import io.raftlog.SubscribeOptions;
import java.util.Objects;
import java.util.concurrent.Flow;

/**
 * Publishes a log's records. Cold: every subscriber gets a subscription of its own, from the start
 * to the tail and on. Any thread.
 *
 * @param name what its log lines begin with: node and log, as {@code key=value}
 * @param subscriptions the group to which its subscriptions are added
 */
public record LogPublisher(
    String name, RecordSource source, SubscribeOptions options, Subscriptions subscriptions)
    implements Flow.Publisher<LogRecord> {

  @Override
  public void subscribe(Flow.Subscriber<? super LogRecord> subscriber) {
    Objects.requireNonNull(subscriber, "subscriber must not be null");
    new LogSubscription(name, source, options, subscriptions, subscriber).begin();
  }
}
