package io.raftlog.examples.broker;

import io.raftlog.examples.broker.proto.Batch;
import java.time.Duration;

/** The destination of the batches that a call sends to its client. */
public interface Sink {
  /**
   * The heartbeat interval. After a stream has been idle for this long, the broker checks that it
   * can still reach a majority, and sends an empty batch.
   */
  Duration IDLE = Duration.ofSeconds(5);

  /** Blocks until the batch is written, so a slow client holds one batch and delays only itself. */
  void send(Batch batch) throws InterruptedException;
}
