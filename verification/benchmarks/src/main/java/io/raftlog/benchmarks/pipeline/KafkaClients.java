package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.contender.Contender.Description;
import io.raftlog.harness.Waiting;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;
import org.apache.kafka.common.utils.AppInfoParser;

/**
 * Clients of Kafka with LZ4 and, except at a fixed rate, otherwise default settings. Used by one
 * thread.
 */
final class KafkaClients implements Clients {
  /**
   * Longer than {@code fetch.max.wait.ms}, so a paused consumer has no fetch pending afterwards.
   */
  private static final Duration POLL = Duration.ofMillis(600);

  private final String servers;
  private final boolean flushes;
  private int groups;

  /** Creates the topics. Those that flush every write get other names than those that do not. */
  KafkaClients(List<String> addresses, List<String> topics, boolean flushes) {
    this.flushes = flushes;
    servers = String.join(",", addresses);
    try (Admin admin = Admin.create(settings(Map.of()))) {
      admin
          .createTopics(
              topics.stream()
                  .map(
                      topic ->
                          new NewTopic(name(topic), PARTITIONS, (short) Contender.REPLICAS)
                              .configs(topicSettings()))
                  .toList())
          .all()
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    }
    topics.forEach(topic -> awaitLeaders(name(topic)));
  }

  /**
   * A broker that does not lead a new partition yet rejects a producer's first batch. If it then
   * accepts the second batch, every retry of the first batch is out of order.
   */
  private void awaitLeaders(String topic) {
    try (var consumer =
        new KafkaConsumer<>(
            settings(Map.of("allow.auto.create.topics", "false")),
            new ByteBufferDeserializer(),
            new ByteBufferDeserializer())) {
      consumer.endOffsets(
          IntStream.range(0, PARTITIONS)
              .mapToObj(partition -> new TopicPartition(topic, partition))
              .toList(),
          LIMIT);
    }
  }

  private String name(String name) {
    return flushes ? name + "-flush" : name;
  }

  private Map<String, String> topicSettings() {
    return flushes ? Map.of("flush.messages", "1") : Map.of();
  }

  @Override
  public Description description() {
    Map<String, String> settings = new HashMap<>(topicSettings());
    settings.putAll(Map.of("compression.type", "lz4", "min.insync.replicas", "2"));
    return new Description("Apache Kafka", AppInfoParser.getVersion(), flushes, true, settings);
  }

  private Map<String, Object> settings(Map<String, String> further) {
    Map<String, Object> settings = new HashMap<>(further);
    settings.put("bootstrap.servers", servers);
    return settings;
  }

  @Override
  public Sender producer(String topic) {
    return open(name(topic), Map.of("compression.type", "lz4"));
  }

  /**
   * Follows Kafka's documentation of {@code linger.ms}: lingering only adds latency in the absence
   * of load, but the default of 5 ms typically gives a similar or lower latency under load. The
   * consumers' default of {@code fetch.min.bytes=1} already avoids any wait. A larger {@code
   * batch.size} adds no wait either, and lets the producer catch up with fewer requests and syncs.
   */
  @Override
  public Sender pacedProducer(String topic, Row row) {
    return open(
        name(topic),
        row.isUnderLoad()
            ? Map.of("compression.type", "lz4", "linger.ms", "5", "batch.size", "131072")
            : Map.of("compression.type", "lz4", "linger.ms", "0"));
  }

  private Sender open(String topic, Map<String, String> further) {
    var producer =
        new KafkaProducer<>(
            settings(further), new ByteArraySerializer(), new ByteArraySerializer());
    return (key, payload) -> {
      CompletableFuture<Object> outcome = new CompletableFuture<>();
      var unused =
          producer.send(
              new ProducerRecord<>(topic, key, payload),
              (stored, failure) -> {
                if (failure == null) {
                  outcome.complete(stored);
                } else {
                  outcome.completeExceptionally(failure);
                }
              });
      return outcome;
    };
  }

  @Override
  public Group group(String topic, int consumers, Handler handler) throws InterruptedException {
    Map<String, Object> settings = settings(Map.of("group.id", name("group-" + ++groups)));
    if (handler.maxBatch() > 1) {
      settings.put("max.poll.records", handler.maxBatch());
    }
    Phaser rewound = new Phaser(consumers);
    List<PollLoop> loops =
        Stream.generate(() -> new PollLoop(settings, name(topic), handler, rewound))
            .limit(consumers)
            .toList();
    List<CompletableFuture<Void>> running =
        loops.stream()
            .map(
                loop ->
                    CompletableFuture.runAsync(loop, task -> new Thread(task, "consumer").start()))
            .toList();
    Waiting.until(
        "the group to be balanced",
        LIMIT,
        () -> {
          running.forEach(loop -> loop.getNow(null));
          return loops.stream().allMatch(loop -> loop.partitions == PARTITIONS / consumers);
        });
    return new Group() {
      @Override
      public void rewind() {
        loops.forEach(loop -> loop.consumer.wakeup());
      }

      @Override
      public void close() {
        loops.forEach(loop -> loop.isClosed = true);
        running.forEach(CompletableFuture::join);
      }
    };
  }

  @Override
  public int consumersForAllPartitions() {
    return PARTITIONS;
  }

  /**
   * One consumer, on its own thread. A wake-up makes it rewind immediately, so that it does not
   * spend most of a period in empty polls, which would prolong the warm-up.
   */
  private static final class PollLoop implements Runnable {
    private final KafkaConsumer<ByteBuffer, ByteBuffer> consumer;
    private final Handler handler;
    private final Phaser rewound;
    private final Map<TopicPartition, Long> resumeAtNanos = new HashMap<>();
    volatile int partitions;
    volatile boolean isClosed;

    PollLoop(Map<String, Object> settings, String topic, Handler handler, Phaser rewound) {
      this.consumer =
          new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer());
      this.handler = handler;
      this.rewound = rewound;
      consumer.subscribe(List.of(topic));
    }

    @Override
    public void run() {
      try (consumer) {
        while (!isClosed) {
          try {
            poll();
          } catch (WakeupException e) {
            rewind();
          }
        }
      }
    }

    private void poll() {
      resumeDuePartitions();
      var records = consumer.poll(POLL);
      if (records.isEmpty()) {
        consumer.assignment().forEach(consumer::position);
        partitions = consumer.assignment().size();
      } else if (handler.maxBatch() == 1) {
        records.partitions().forEach(each -> handle(each, records.records(each)));
      } else {
        handler.handleBatch(records, ConsumerRecord::value);
      }
    }

    /**
     * Handles one partition's records. If a key is down, seeks back to its record and pauses the
     * partition. The consumer keeps polling, so it stays in its group and never commits past the
     * record.
     */
    private void handle(
        TopicPartition partition, List<ConsumerRecord<ByteBuffer, ByteBuffer>> records) {
      for (var record : records) {
        try {
          handler.handle(record.value());
        } catch (KeyDownException e) {
          consumer.seek(partition, record.offset());
          consumer.pause(List.of(partition));
          resumeAtNanos.put(partition, System.nanoTime() + KeyDownException.DELAY.toNanos());
          return;
        }
      }
    }

    private void resumeDuePartitions() {
      for (var paused : Map.copyOf(resumeAtNanos).entrySet()) {
        if (System.nanoTime() - paused.getValue() >= 0) {
          resumeAtNanos.remove(paused.getKey());
          consumer.resume(List.of(paused.getKey()));
        }
      }
    }

    /**
     * Seeks to the beginning. The consumers pause first and resume together, so that no pending
     * fetch counts towards the measured time.
     */
    private void rewind() {
      consumer.pause(consumer.assignment());
      consumer.poll(POLL);
      consumer.seekToBeginning(consumer.assignment());
      consumer.assignment().forEach(consumer::position);
      rewound.arriveAndAwaitAdvance();
      consumer.resume(consumer.assignment());
    }
  }
}
