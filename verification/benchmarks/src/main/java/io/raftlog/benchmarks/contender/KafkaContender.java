package io.raftlog.benchmarks.contender;

import io.raftlog.harness.FreePorts;
import io.raftlog.harness.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.AppInfoParser;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Three Kafka brokers and an idempotent producer. The topic has one partition, to match the total
 * order of a raftlog log. Text payloads and the multi-partition topic each use a separate producer.
 */
final class KafkaContender implements Contender {
  private static final String TOPIC = "log";

  private static final String MANY = "logs";

  /**
   * Kafka's default batch size, used for the multi-partition topic. The producer allocates a whole
   * batch for each partition with pending records, so the tuned batch size would exceed its buffer
   * memory.
   */
  private static final String SMALL_BATCH_BYTES = "16384";

  private final boolean flushes;
  private final Map<String, String> ofBroker = new TreeMap<>(Map.of("min.insync.replicas", "2"));
  private final Map<String, String> ofProducer = new TreeMap<>(Map.of("acks", "all"));
  private final List<Seat> seats = new ArrayList<>();
  private final List<KafkaBroker> brokers = new ArrayList<>();
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private @Nullable AppendTarget plain;
  private @Nullable AppendTarget many;

  KafkaContender(boolean isTuned, boolean flushes) {
    this.flushes = flushes;
    if (flushes) {
      ofBroker.put("log.flush.interval.messages", "1");
    }
    if (isTuned) {
      ofProducer.putAll(
          Map.of(
              "linger.ms",
              "0",
              "batch.size",
              "1000000",
              "max.in.flight.requests.per.connection",
              "1",
              "send.buffer.bytes",
              "-1"));
      ofBroker.putAll(
          Map.of(
              "socket.send.buffer.bytes",
              "-1",
              "socket.receive.buffer.bytes",
              "-1",
              "replica.socket.receive.buffer.bytes",
              "-1",
              "num.io.threads",
              "2"));
    }
  }

  @Override
  public Description description() {
    Map<String, String> settings = new TreeMap<>(ofBroker);
    settings.putAll(ofProducer);
    settings.put("topic", "one partition, three replicas");
    return new Description("Apache Kafka", AppInfoParser.getVersion(), flushes, true, settings);
  }

  @Override
  public void start(Path directory) throws Exception {
    List<Integer> ports = FreePorts.find(2 * REPLICAS);
    startAll(
        IntStream.range(0, REPLICAS).mapToObj(i -> new Seat(i, ports, directory, false)).toList());
  }

  @Override
  public void startOne(Seat seat) throws Exception {
    startAll(List.of(seat));
  }

  private void startAll(List<Seat> own) throws Exception {
    seats.addAll(own);
    for (Seat seat : own) {
      brokers.add(new KafkaBroker(seat, ofBroker));
    }
    brokers.stream().map(KafkaBroker::start).toList().forEach(CompletableFuture::join);
  }

  @Override
  public void awaitLeader() throws Exception {
    if (plain != null) {
      return; // the producer finds a new leader by itself
    }
    plain = toNewTopic(TOPIC, 1, Map.of());
  }

  @Override
  public AppendTarget target(Route route, boolean isText) throws Exception {
    return switch (route) {
      case LEADER, ONE_LOG ->
          isText
              ? to(producer(Map.of("compression.type", "lz4")), new TopicPartition(TOPIC, 0))
              : this;
      case ALL_NODES -> Contender.super.target(route, isText);
      case MANY_LOGS -> {
        if (many == null) {
          many = toNewTopic(MANY, Route.LOGS, Map.of("batch.size", SMALL_BATCH_BYTES));
        }
        yield many;
      }
    };
  }

  private AppendTarget toNewTopic(String topic, int count, Map<String, String> settings)
      throws Exception {
    List<TopicPartition> partitions =
        IntStream.range(0, count).mapToObj(i -> new TopicPartition(topic, i)).toList();
    try (Admin admin = Admin.create(bootstrap())) {
      admin.createTopics(List.of(new NewTopic(topic, count, (short) REPLICAS))).all().get();
      Waiting.until("the leaders of " + topic, LEADER_LIMIT, () -> haveLeaders(admin, partitions));
    }
    KafkaProducer<byte[], byte[]> producer = producer(settings);
    return count == 1
        ? to(producer, partitions.get(0))
        : AppendTarget.inTurn(partitions.stream().map(p -> to(producer, p)).toList());
  }

  /**
   * Whether the leader of every partition responds to an offset query. The query fails until the
   * brokers have learned of a new topic.
   */
  private static boolean haveLeaders(Admin admin, List<TopicPartition> partitions) {
    return admin
        .listOffsets(
            partitions.stream().collect(Collectors.toMap(p -> p, p -> OffsetSpec.latest())))
        .all()
        .toCompletionStage()
        .handle((offsets, failure) -> failure == null)
        .toCompletableFuture()
        .join();
  }

  private Map<String, Object> bootstrap() {
    return Map.of("bootstrap.servers", KafkaBroker.address(seats.get(0), 0));
  }

  private KafkaProducer<byte[], byte[]> producer(Map<String, String> further) {
    Map<String, Object> settings = new TreeMap<>(bootstrap());
    settings.putAll(ofProducer);
    settings.putAll(further);
    KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    producers.add(producer);
    return producer;
  }

  private static AppendTarget to(KafkaProducer<byte[], byte[]> producer, TopicPartition partition) {
    return AppendTarget.of(
        payload -> {
          CompletableFuture<Object> outcome = new CompletableFuture<>();
          var unused =
              producer.send(
                  new ProducerRecord<>(partition.topic(), partition.partition(), null, payload),
                  (stored, failure) -> {
                    if (failure == null) {
                      outcome.complete(stored);
                    } else {
                      outcome.completeExceptionally(failure);
                    }
                  });
          return outcome;
        });
  }

  @Override
  public CompletableFuture<?> append(byte[] payload) {
    return Objects.requireNonNull(plain, "not started").append(payload);
  }

  /**
   * Reads the broker's segment files directly, because a consumer would always read from the
   * leader.
   */
  @Override
  public SeenNumbers seenBy(int replica, List<Payloads> payloads) {
    SeenNumbers seen = new SeenNumbers();
    try (var partitions =
        Files.newDirectoryStream(
            seats.get(replica).directory(), "{" + TOPIC + "," + MANY + "}-[0-9]*")) {
      for (Path partition : partitions) {
        read(partition, payloads, seen);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return seen;
  }

  private static void read(Path partition, List<Payloads> payloads, SeenNumbers seen)
      throws IOException {
    try (var segments = Files.newDirectoryStream(partition, "*.log")) {
      for (Path segment : segments) {
        FileRecords file = FileRecords.open(segment.toFile(), false);
        try {
          file.records()
              .forEach(
                  stored -> seen.add(Payloads.verify(payloads, Utils.toArray(stored.value()))));
        } finally {
          file.closeHandlers();
        }
      }
    }
  }

  @Override
  public void close() {
    producers.forEach(KafkaProducer::close);
    brokers.stream().map(KafkaBroker::stop).toList().forEach(CompletableFuture::join);
  }
}
