package io.raftlog.examples.outbox;

import io.raftlog.BackpressureException;
import io.raftlog.BlockingProducer;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import java.util.List;

/**
 * Appends the items of an append-only list, such as the lines of a file, exactly once and in order.
 * Item i gets sequence number i, so {@link Producer#lastSequence} identifies the next item after a
 * crash.
 *
 * @deprecated This loses and duplicates the rows of a database table, whose ids have gaps and
 *     commit out of order. Use {@link OutboxRelay}.
 */
@Deprecated
public final class OutboxProducer {
  /** The items to append, numbered from 0 without gaps. An item and its number never change. */
  public interface Outbox {
    /** Returns one or more items from a number on, as many as one append takes. Waits for them. */
    List<byte[]> itemsFrom(long number) throws InterruptedException;
  }

  private OutboxProducer() {}

  /**
   * Runs until the thread is interrupted or the append fails permanently.
   *
   * @param producer from {@link RaftLog#producer}, always with the same id. Asking for it stops the
   *     producer of an earlier process.
   */
  public static void run(Outbox outbox, Producer producer) throws InterruptedException {
    BlockingProducer appender = producer.blocking();
    while (true) {
      List<byte[]> items = outbox.itemsFrom(producer.lastSequence() + 1);
      try {
        appender.append(items);
      } catch (BackpressureException e) {
        Thread.sleep(10); // The node is busy and has appended nothing: the same items come again.
      }
    }
  }
}
