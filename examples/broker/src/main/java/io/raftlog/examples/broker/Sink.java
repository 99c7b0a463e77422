package io.raftlog.examples.broker;

import io.raftlog.examples.broker.proto.Batch;
import java.time.Duration;

/** The client's end of a stream. */
public interface Sink {
  /**
   * After this time an idle stream checks that its node has a majority, and gets an empty batch.
   */
  Duration IDLE = Duration.ofSeconds(5);

  /** Blocks until the batch is written, so a slow client holds one batch and delays only itself. */
  void send(Batch batch) throws InterruptedException;
}
