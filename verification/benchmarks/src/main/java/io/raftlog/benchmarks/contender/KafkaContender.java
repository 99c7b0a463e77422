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
 * order of a raftlog log. Text payloads use a separate producer, which compresses them.
 */
final class KafkaContender implements Contender {
  private static final String TOPIC = "log";

  private final boolean flushes;
  private final Map<String, String> ofBroker = new TreeMap<>(Map.of("min.insync.replicas", "2"));
  private final Map<String, String> ofProducer = new TreeMap<>(Map.of("acks", "all"));
  private final List<Seat> seats = new ArrayList<>();
  private final List<KafkaBroker> brokers = new ArrayList<>();
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private @Nullable AppendTarget plain;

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
    try (Admin admin = Admin.create(bootstrap())) {
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) REPLICAS))).all().get();
      Waiting.until("the topic's leader", LEADER_LIMIT, () -> hasLeader(admin));
    }
    plain = to(producer(Map.of()));
  }

  @Override
  public AppendTarget target(boolean isText) {
    return isText ? to(producer(Map.of("compression.type", "lz4"))) : this;
  }

  /**
   * Whether the partition's leader responds to an offset query. The query fails until the brokers
   * have learned of a new topic.
   */
  private static boolean hasLeader(Admin admin) {
    return admin
        .listOffsets(Map.of(new TopicPartition(TOPIC, 0), OffsetSpec.latest()))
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

  private static AppendTarget to(KafkaProducer<byte[], byte[]> producer) {
    return AppendTarget.of(
        payload -> {
          CompletableFuture<Object> outcome = new CompletableFuture<>();
          var unused =
              producer.send(
                  new ProducerRecord<>(TOPIC, 0, null, payload),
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
    try {
      read(seats.get(replica).directory().resolve(TOPIC + "-0"), payloads, seen);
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
