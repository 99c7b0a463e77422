package io.raftlog.examples.outbox;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.Subscription;
import io.raftlog.SubscriptionFencedException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;

/**
 * Counts every record of the log in a {@link BillingTable}, exactly once. The consumer group
 * commits its offset after the records are counted. After a crash some records are therefore
 * redelivered, and the table deduplicates them by offset.
 */
public final class BillingConsumer {
  private BillingConsumer() {}

  /**
   * Joins the consumer group. One instance receives the records, and another takes over if it
   * fails.
   */
  public static ConsumerFeed start(RaftLog log, BillingTable table) {
    return log.consumeBatches("billing", ConsumeOptions.DEFAULT, table::count);
  }

  /**
   * Runs until another consumer takes over.
   *
   * @param subscription from {@link RaftLog#subscription}, always with the same name. Asking for it
   *     takes over from the consumer that has it.
   * @deprecated use {@link #start}, with which instances take over by themselves
   */
  @Deprecated
  public static void run(RaftLog log, Subscription subscription, BillingTable table)
      throws InterruptedException {
    ReadOptions waiting =
        ReadOptions.DEFAULT.withMaxRecords(100).withWaitFor(Duration.ofSeconds(1));
    long next = subscription.position();
    while (true) {
      ReadResult result = log.blocking().read(next, waiting);
      table.count(result.records());
      next = result.nextOffset();
      try {
        subscription.commit(next).get();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof SubscriptionFencedException) {
          return;
        }
        // Not committed, for instance without a leader. The next commit includes this one.
      }
    }
  }
}
