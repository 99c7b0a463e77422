package io.raftlog.benchmarks.contender;

import io.raftlog.harness.FreePorts;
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
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.AppInfoParser;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Three Kafka brokers and one idempotent producer. The topic has one partition, as a log has one
 * order.
 */
final class KafkaContender implements Contender {
  private static final String TOPIC = "log";

  private final boolean flushes;
  private final Map<String, String> ofBroker = new TreeMap<>(Map.of("min.insync.replicas", "2"));
  private final Map<String, String> ofProducer = new TreeMap<>(Map.of("acks", "all"));
  private final List<Seat> seats = new ArrayList<>();
  private final List<KafkaBroker> brokers = new ArrayList<>();
  private @Nullable KafkaProducer<byte[], byte[]> producer;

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
    if (producer != null) {
      return; // it finds a new leader by itself
    }
    Map<String, Object> settings =
        new TreeMap<>(Map.of("bootstrap.servers", KafkaBroker.address(seats.get(0), 0)));
    try (Admin admin = Admin.create(settings)) {
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) REPLICAS))).all().get();
    }
    settings.putAll(ofProducer);
    producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  @Override
  public CompletableFuture<?> append(byte[] payload) {
    CompletableFuture<Object> outcome = new CompletableFuture<>();
    var unused =
        Objects.requireNonNull(producer, "not started")
            .send(
                new ProducerRecord<>(TOPIC, payload),
                (stored, failure) -> {
                  if (failure == null) {
                    outcome.complete(stored);
                  } else {
                    outcome.completeExceptionally(failure);
                  }
                });
    return outcome;
  }

  /** Reads the broker's segment files, since a consumer reads from the leader. */
  @Override
  public SeenNumbers seenBy(int replica, Payloads payloads) {
    SeenNumbers seen = new SeenNumbers();
    try (var segments =
        Files.newDirectoryStream(seats.get(replica).directory().resolve(TOPIC + "-0"), "*.log")) {
      for (Path segment : segments) {
        FileRecords file = FileRecords.open(segment.toFile(), false);
        try {
          file.records()
              .forEach(stored -> seen.add(payloads.verify(Utils.toArray(stored.value()))));
        } finally {
          file.closeHandlers();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return seen;
  }

  @Override
  public void close() {
    if (producer != null) {
      producer.close();
    }
    brokers.stream().map(KafkaBroker::stop).toList().forEach(CompletableFuture::join);
  }
}
