package io.raftlog.internal.subscription;

import io.raftlog.LogRecord;
import io.raftlog.SubscribeOptions;
import java.util.Objects;
import java.util.concurrent.Flow;

/**
 * Publishes a log's records. It is a cold publisher: each subscriber gets its own subscription,
 * which reads from the start offset and then follows the end of the log. Thread-safe.
 *
 * @param name the prefix of its log lines: node and log, as {@code key=value}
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
