package io.raftlog.benchmarks.contender;

import io.raftlog.benchmarks.load.Source;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** Opens Kafka's clients, and closes them all together. Used by one thread. */
final class KafkaClients {
  private final String server;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  KafkaClients(String server) {
    this.server = server;
  }

  /**
   * Creates a topic, and waits for its leaders. A broker that does not lead a new partition yet
   * rejects a producer's first batch. If it then accepts the second batch, every retry of the first
   * batch is out of order.
   */
  void create(NewTopic topic, int partitions) throws ExecutionException, InterruptedException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", server));
        var consumer = consumer(Map.of("allow.auto.create.topics", false))) {
      admin.createTopics(List.of(topic)).all().get();
      consumer.endOffsets(partitions(topic.name(), 0, partitions), Contender.LEADER_LIMIT);
    }
  }

  private static List<TopicPartition> partitions(String topic, int from, int toExclusive) {
    return IntStream.range(from, toExclusive).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  Source.Sender sender(String topic, Map<String, Object> settings) {
    return senderOf(producer(settings), topic);
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    var producer =
        new KafkaProducer<>(
            withDefaults(settings), new ByteArraySerializer(), new ByteArraySerializer());
    opened.push(producer);
    return producer;
  }

  static Source.Sender senderOf(KafkaProducer<byte[], byte[]> producer, String topic) {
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

  /** Starts a group at the end of a topic. Each consumer is assigned an equal share. */
  KafkaGroup startGroup(
      String topic, int size, Map<String, Object> settings, KafkaGroup.Handler handler) {
    Map<String, Object> inGroup = new HashMap<>(settings);
    inGroup.put("group.id", topic);
    int share = Contender.PARTITIONS / size;
    List<KafkaConsumer<ByteBuffer, ByteBuffer>> consumers = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      var consumer = consumer(inGroup);
      consumer.assign(partitions(topic, i * share, (i + 1) * share));
      consumer.seekToEnd(consumer.assignment());
      consumer.assignment().forEach(consumer::position);
      consumers.add(consumer);
    }
    KafkaGroup group = new KafkaGroup(consumers, handler);
    opened.push(group);
    return group;
  }

  private KafkaConsumer<ByteBuffer, ByteBuffer> consumer(Map<String, Object> settings) {
    return new KafkaConsumer<>(
        withDefaults(settings), new ByteBufferDeserializer(), new ByteBufferDeserializer());
  }

  /** Adds the broker's address, and lets the kernel size the socket buffers. */
  private Map<String, Object> withDefaults(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.putAll(
        Map.of("bootstrap.servers", server, "send.buffer.bytes", -1, "receive.buffer.bytes", -1));
    return all;
  }

  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }
}
