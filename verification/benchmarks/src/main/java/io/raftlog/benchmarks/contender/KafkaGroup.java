package io.raftlog.benchmarks.contender;

import io.raftlog.benchmarks.load.DrainLoad;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.WakeupException;

/** Kafka consumers that each poll on their own thread. Controlled by one thread. */
final class KafkaGroup implements DrainLoad.Readers, AutoCloseable {
  /**
   * Longer than {@code fetch.max.wait.ms}, so a paused consumer has no fetch pending afterwards.
   */
  private static final Duration POLL = Duration.ofMillis(600);

  /** Handles the records of one poll, on the consumer's thread. */
  interface Handler {
    void handle(
        KafkaConsumer<ByteBuffer, ByteBuffer> consumer,
        ConsumerRecords<ByteBuffer, ByteBuffer> records);
  }

  private final List<KafkaConsumer<ByteBuffer, ByteBuffer>> consumers;
  private final Handler handler;

  /** Advances once when all consumers have paused, and again when they may seek. */
  private final Phaser rewind;

  private final List<CompletableFuture<Void>> loops;
  private volatile boolean isClosed;

  /** Starts to poll. The consumers belong to this group from now on. */
  KafkaGroup(List<KafkaConsumer<ByteBuffer, ByteBuffer>> consumers, Handler handler) {
    this.consumers = consumers;
    this.handler = handler;
    this.rewind = new Phaser(consumers.size() + 1);
    this.loops =
        consumers.stream()
            .map(
                consumer ->
                    CompletableFuture.runAsync(
                        () -> pollUntilClosed(consumer),
                        task -> new Thread(task, "consumer").start()))
            .toList();
  }

  static Handler eachValue(Consumer<ByteBuffer> handler) {
    return (consumer, records) -> records.forEach(record -> handler.accept(record.value()));
  }

  private void pollUntilClosed(KafkaConsumer<ByteBuffer, ByteBuffer> consumer) {
    try (consumer) {
      while (!isClosed) {
        try {
          handler.handle(consumer, consumer.poll(POLL));
        } catch (WakeupException e) {
          pauseAndRewind(consumer);
        }
      }
    } finally {
      rewind.forceTermination();
    }
  }

  /** A fetch that still waits at the end of the log would delay the first fetch after the seek. */
  private void pauseAndRewind(KafkaConsumer<ByteBuffer, ByteBuffer> consumer) {
    consumer.pause(consumer.assignment());
    consumer.poll(POLL);
    rewind.arriveAndAwaitAdvance();
    rewind.arriveAndAwaitAdvance();
    consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
    consumer.resume(consumer.assignment());
  }

  @Override
  public void prepare() {
    consumers.forEach(KafkaConsumer::wakeup);
    rewind.arriveAndAwaitAdvance();
  }

  @Override
  public void seekToStart() {
    rewind.arrive();
  }

  /** Stops the consumers, and throws the failure of any consumer that stopped earlier. */
  @Override
  public void close() {
    isClosed = true;
    loops.forEach(CompletableFuture::join);
  }
}
