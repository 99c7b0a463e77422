package io.raftlog.examples.broker;

import static io.raftlog.examples.broker.Refusal.Code.FAILED_PRECONDITION;
import static io.raftlog.examples.broker.Refusal.Code.OUT_OF_RANGE;

import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Command;
import io.raftlog.examples.broker.proto.ConsumeRequest;
import io.raftlog.examples.broker.proto.Empty;
import io.raftlog.examples.broker.proto.Outcome;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.Receipt;
import io.raftlog.examples.broker.proto.Settled;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.SubscriptionName;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Creates and deletes subscriptions, and leases their messages to consumers. Thread-safe; all
 * methods block.
 */
public final class Subscriptions {
  private final Store store;
  private final Topics topics;
  private final AllowList allowed;

  Subscriptions(Store store, Topics topics, AllowList allowed) {
    this.store = store;
    this.topics = topics;
    this.allowed = allowed;
  }

  public Subscription subscribe(Subscription given) {
    Subscription wanted = Limits.checked(given);
    if (!wanted.getPushUrl().isEmpty()) {
      allowed.check(wanted.getPushUrl());
    }
    TopicLog topic = topics.find(wanted.getTopic(), "");
    topic.confirmedEnd();
    store.submit(topic.command().setSubscribe(wanted));
    return wanted;
  }

  public Empty unsubscribe(SubscriptionName name) {
    Limits.names(name.getTopic(), name.getSubscription());
    store.submit(Command.newBuilder().setUnsubscribe(name));
    return Empty.getDefaultInstance();
  }

  public Batch pull(PullRequest request) throws InterruptedException {
    return pullFor("", request);
  }

  /** Leases a batch of a subscription with this push address, which is empty for consumers. */
  Batch pullFor(String pushUrl, PullRequest given) throws InterruptedException {
    PullRequest request = Limits.checked(given);
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(request.getWaitSeconds());
    TopicLog topic = topicOf(request, pushUrl);
    long end = topic.confirmedEnd();
    while (true) {
      Predicate<Catalog> hasWork = hasWork(request, topic, end);
      // The query keeps idle consumers from writing to the log. The command decides.
      Batch batch =
          store.queryLocally(hasWork::test)
              ? lease(request, topic, pushUrl)
              : topic.emptyBatch().build();
      long leftNanos = deadlineNanos - System.nanoTime();
      if (batch.hasReceipt() || leftNanos <= 0) {
        return batch;
      }
      Duration left = Duration.ofNanos(leftNanos);
      Store.awaitAny(store.when(hasWork, left), topic.whenPublished(end, left));
      end = topic.log().status().endOffset();
    }
  }

  private TopicLog topicOf(PullRequest request, String pushUrl) {
    TopicLog topic = topics.find(request.getTopic(), "");
    Subscription settings =
        store.queryLocally(catalog -> group(catalog, request, topic).settings());
    if (!settings.getPushUrl().equals(pushUrl)) {
      throw new Refusal(FAILED_PRECONDITION, "the subscription is delivered by push");
    }
    return topic;
  }

  private static Predicate<Catalog> hasWork(PullRequest request, TopicLog topic, long end) {
    return catalog -> group(catalog, request, topic).hasWork(end);
  }

  private static Group group(Catalog catalog, PullRequest request, TopicLog topic) {
    return catalog.group(request.getTopic(), topic.topic().getTopicId(), request.getSubscription());
  }

  private Batch lease(PullRequest request, TopicLog topic, String pushUrl) {
    Outcome leased = store.submit(topic.command().setLease(request).setPushUrl(pushUrl));
    if (leased.getOffsetsCount() == 0) {
      return topic.emptyBatch().build();
    }
    Receipt receipt =
        Receipt.newBuilder()
            .setTopic(request.getTopic())
            .setSubscription(request.getSubscription())
            .setLease(leased.getLease())
            .build();
    try {
      return topic
          .read(leased.getOffsets(0), leased.getOffsetsCount())
          .setReceipt(receipt)
          .setAttempt(leased.getAttempt())
          .build();
    } catch (Refusal e) {
      nack(receipt);
      if (e.code() != OUT_OF_RANGE) {
        throw e;
      }
      // The retention has just deleted these messages. The next lease skips them.
      return topic.emptyBatch().build();
    }
  }

  /** Sends one leased batch after the other, until the thread is interrupted. */
  public void consume(ConsumeRequest request, Sink sink) throws InterruptedException {
    PullRequest pull =
        PullRequest.newBuilder()
            .setTopic(request.getTopic())
            .setSubscription(request.getSubscription())
            .setMaxMessages(request.getMaxMessages())
            .setWaitSeconds((int) Sink.IDLE.toSeconds())
            .build();
    Batch empty = topicOf(Limits.checked(pull), "").emptyBatch().build();
    sink.send(empty);
    while (true) {
      Batch batch = pull(pull);
      if (!batch.hasReceipt()) {
        sink.send(batch);
        continue;
      }
      try {
        sink.send(batch);
        if (request.getAutoAck()) {
          ack(batch.getReceipt());
        }
        while (!awaitEndOfLease(batch)) {
          sink.send(empty);
        }
      } catch (InterruptedException e) {
        // The consumer is gone. The others need not wait until its lease ends.
        nack(batch.getReceipt());
        throw e;
      }
    }
  }

  private boolean awaitEndOfLease(Batch batch) throws InterruptedException {
    Predicate<Catalog> ended = catalog -> !catalog.group(batch.getReceipt()).isLeased(batch);
    Store.awaitAny(store.when(ended, Sink.IDLE));
    return store.query(ended::test);
  }

  public Settled ack(Receipt receipt) {
    return settle(Command.newBuilder().setAck(Limits.checked(receipt)));
  }

  public Settled nack(Receipt receipt) {
    return settle(Command.newBuilder().setNack(Limits.checked(receipt)));
  }

  private Settled settle(Command.Builder command) {
    return Settled.newBuilder().addAllOffsets(store.submit(command).getOffsetsList()).build();
  }
}
