package io.raftlog.jepsen.node;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * This process's instance of the consumer group. Its handler returns only when the harness has
 * confirmed the batch, so every committed record is in the history, even if the process is killed.
 * Thread-safe.
 */
public final class GroupConsumer {
  /** The name of the consumer group. */
  public static final String GROUP = "group";

  private static final int SLICES = 8;

  private final RaftLog log;

  /** The batch of each running handler call, by the latch on which that call waits. */
  private final Map<CountDownLatch, List<LogRecord>> waiting = new ConcurrentHashMap<>();

  private @Nullable ConsumerFeed feed;

  GroupConsumer(RaftLog log) {
    this.log = log;
  }

  /**
   * Joins the group at the first call. Releases the batches whose offsets are all confirmed, and
   * returns the records of the other batches.
   */
  synchronized Subscribers.Delivered exchange(Set<Long> confirmed) {
    try {
      if (feed == null) {
        feed = log.consumeBatches(GROUP, ConsumeOptions.DEFAULT.withSlices(SLICES), this::handle);
      }
      feed.ended().getNow(null);
    } catch (RuntimeException e) {
      return new Subscribers.Delivered(List.of(), e);
    }
    List<LogRecord> unconfirmed = new ArrayList<>();
    waiting.forEach(
        (call, batch) -> {
          if (batch.stream().map(LogRecord::offset).allMatch(confirmed::contains)) {
            waiting.remove(call);
            call.countDown();
          } else {
            unconfirmed.addAll(batch);
          }
        });
    return new Subscribers.Delivered(unconfirmed, null);
  }

  private void handle(List<LogRecord> batch) throws InterruptedException {
    CountDownLatch call = new CountDownLatch(1);
    waiting.put(call, batch);
    call.await();
  }
}
