package io.raftlog.connecttests;

import static io.raftlog.connecttests.Deployment.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.SubscriptionStatus;
import io.raftlog.netty.NettyClients;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Runs the packaged plugin, configured as in the manual, with a real broker and worker. */
@Timeout(900)
class KafkaConnectIT {
  private static final int LIST_RECORDS = 500;
  private static final int WARM_UP_ROUNDS = 5;
  private static final int MEASURED_ROUNDS = 5;

  @TempDir Path folder;
  private Deployment deployment;
  private RaftLogClient client;

  @BeforeEach
  void start() throws Exception {
    deployment = new Deployment(folder);
    client =
        RaftLogClient.builder()
            .cluster("shop")
            .token(MemberMain.TOKEN)
            .transport(NettyClients.dial(servers()))
            .start();
    deployment.startServers();
    client.log("orders");
    client.log("backlog");
    await().atMost(LIMIT).until(client::isReady);
  }

  @AfterEach
  void close() {
    client.close();
    deployment.close();
  }

  private String servers() {
    return String.join(",", deployment.clientAddresses.values());
  }

  private Map<String, String> settings(String log) throws IOException {
    String sample =
        Files.readString(Path.of("../../docs/use/kafka-connect.md")).split("```json\n", -1)[1];
    Map<String, String> settings =
        new Gson()
            .fromJson(
                sample.substring(0, sample.indexOf("```")),
                new TypeToken<HashMap<String, String>>() {});
    settings.remove("raftlog.ca.file");
    settings.putAll(
        Map.of(
            "raftlog.servers",
            servers(),
            "raftlog.logs",
            log,
            "raftlog.token.file",
            Files.writeString(folder.resolve("token"), MemberMain.TOKEN + "\n").toString(),
            "topic.creation.default.replication.factor",
            "1"));
    return settings;
  }

  private static byte[] key(long number) {
    return ("key-" + number % 100).getBytes(UTF_8);
  }

  private static byte[] payload(long number) {
    byte[] bytes =
        new byte[number == 7 ? (1 << 20) - 32 : 500]; // one record of nearly the maximum size
    new SplittableRandom(number).nextBytes(bytes);
    return bytes;
  }

  private static void append(Producer producer, long from, long to) {
    for (long first = from; first < to; first += LIST_RECORDS) {
      producer
          .appendMessages(
              LongStream.range(first, first + LIST_RECORDS)
                  .mapToObj(number -> Message.of(payload(number)).withKey(key(number)))
                  .toList())
          .join();
    }
  }

  private KafkaConsumer<byte[], byte[]> reader(String isolation) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            deployment.broker,
            "isolation.level",
            isolation,
            "auto.offset.reset",
            "earliest",
            "allow.auto.create.topics",
            "false"),
        new ByteArrayDeserializer(),
        new ByteArrayDeserializer());
  }

  private List<ConsumerRecord<byte[], byte[]>> readAll(String isolation) {
    return readAll("shop.orders", isolation);
  }

  private List<ConsumerRecord<byte[], byte[]>> readAll(String name, String isolation) {
    TopicPartition topic = new TopicPartition(name, 0);
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    try (KafkaConsumer<byte[], byte[]> reader = reader(isolation)) {
      reader.assign(List.of(topic));
      long end = reader.endOffsets(List.of(topic)).get(topic);
      while (reader.position(topic) < end) {
        reader.poll(Duration.ofMillis(100)).forEach(records::add);
      }
    }
    return records;
  }

  private void awaitKill(Process worker, RaftLog log) throws InterruptedException {
    assertThat(worker.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
        .as("the worker reached its kill point")
        .isTrue();
    assertThat(worker.exitValue()).isEqualTo(KillPoints.EXIT_CODE);
    assertThat(log.status().startOffset())
        .as("trimmed records")
        .isLessThanOrEqualTo(readAll("read_committed").size());
  }

  @Test
  void shouldCopyEachRecordOnceThroughKilledWorkersAndAKilledLeader() throws Exception {
    Process worker = deployment.startWorker("inside");
    RaftLog log = client.log("orders");
    log.subscription("connect/copy").join().close();
    Producer producer = log.producer("shop").join();
    append(producer, 0, 30_000);
    deployment.awaitWorker();
    assertRejected("raftlog.logs", "ordres", "has no log");
    assertRejected(
        "value.converter", "org.apache.kafka.connect.json.JsonConverter", "ByteArrayConverter");
    assertRejected(
        "raftlog.token.file",
        Files.writeString(folder.resolve("wrong"), "another-long-token").toString(),
        "does not know the token");
    Map<String, String> settings = settings("orders");
    settings.put("producer.override.interceptor.classes", KillPoints.class.getName());
    create("copy", settings);

    awaitKill(worker, log);
    awaitKill(deployment.startWorker("after"), log);
    deployment.startWorker("never");
    await().atMost(LIMIT).until(() -> log.status().startOffset() > 20_000);
    CompletableFuture<?> appended =
        CompletableFuture.runAsync(() -> append(producer, 30_000, 50_000));
    deployment.kill(
        await()
            .atMost(LIMIT)
            .until(() -> log.status().leader(), Optional::isPresent)
            .orElseThrow()
            .value());
    appended.join();

    await().atMost(LIMIT).until(() -> log.subscriptions().get(0).position() == 50_000);
    List<ConsumerRecord<byte[], byte[]>> records = readAll("read_committed");
    assertThat(records.size()).isEqualTo(50_000);
    for (int i = 0; i < records.size(); i++) {
      assertThat(records.get(i).key()).isEqualTo(key(i));
      assertThat(records.get(i).value()).isEqualTo(payload(i));
    }
    assertThat(readAll("read_uncommitted").size()).as("with aborted records").isGreaterThan(50_000);
    assertKcatReads(50_000);
  }

  /**
   * Tests both worker modes in one method, because starting a deployment takes longer than the
   * checks.
   */
  @Test
  void shouldPassFilteredRecordsAndFollowChangedOffsetsWithAndWithoutExactlyOnce()
      throws Exception {
    for (boolean isExactlyOnce : List.of(false, true)) {
      deployment.startWorker("never", isExactlyOnce);
      deployment.awaitWorker();
      checkFilterAndOffsets(isExactlyOnce ? "transactional" : "plain", isExactlyOnce);
      deployment.kill("worker");
    }
  }

  private void checkFilterAndOffsets(String name, boolean isExactlyOnce) throws Exception {
    RaftLog log = client.log(name);
    Producer producer = log.producer("shop").join();
    Consumer<String> append =
        text -> {
          Message message = Message.of(text.getBytes(UTF_8));
          producer
              .append(text.equals("dropped") ? message.withHeader("drop", new byte[1]) : message)
              .join();
        };
    Stream.of("a", "dropped", "b", "dropped", "dropped").forEach(append);
    Map<String, String> settings = filteringSettings(name, isExactlyOnce);
    Map<String, String> garbling = new HashMap<>(settings);
    garbling.put("value.converter", "org.apache.kafka.connect.storage.StringConverter");
    assertThat(deployment.request("PUT", "/connectors/wrong/config", garbling).body())
        .contains("configuration is invalid", "does not keep a record");

    create(name, settings);
    awaitCopy(log, 5, "a", "b");
    // A later transaction contains only dropped records.
    append.accept("dropped");
    awaitCopy(log, 6, "a", "b");

    changeOffsets(log, "DELETE", Map.of(), 0);
    awaitCopy(log, 6, "a", "b", "a", "b");
    Map<String, ?> offset = Map.of("partition", Map.of("log", name), "offset", Map.of("next", 2));
    changeOffsets(log, "PATCH", Map.of("offsets", List.of(offset)), 2);
    awaitCopy(log, 6, "a", "b", "a", "b", "b");

    stop(name);
    log.trimBefore(6).join();
    append.accept("c");
    awaitSuccess("PUT", name + "/resume", Map.of());
    awaitCopy(log, 7, "a", "b", "a", "b", "b", "c");
    awaitSuccess("DELETE", name, Map.of());
  }

  private Map<String, String> filteringSettings(String log, boolean isExactlyOnce)
      throws IOException {
    Map<String, String> settings = settings(log);
    settings.put("exactly.once.support", isExactlyOnce ? "required" : "requested");
    settings.put("transforms", "filter");
    settings.put("transforms.filter.type", "org.apache.kafka.connect.transforms.Filter");
    settings.put("transforms.filter.predicate", "marked");
    settings.put("predicates", "marked");
    settings.put(
        "predicates.marked.type", "org.apache.kafka.connect.transforms.predicates.HasHeaderKey");
    settings.put("predicates.marked.name", "drop");
    return settings;
  }

  /** Waits for the connector's committed offset, and for the values in its topic. */
  private void awaitCopy(RaftLog log, long committedOffset, String... values) {
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () -> {
              assertThat(log.subscriptions())
                  .extracting(SubscriptionStatus::position)
                  .containsExactly(committedOffset);
              assertThat(readAll("shop." + log.id(), "read_committed"))
                  .extracting(record -> new String(record.value(), UTF_8))
                  .containsExactly(values);
            });
  }

  private void changeOffsets(RaftLog log, String method, Map<String, ?> body, long newOffset) {
    String name = log.id();
    stop(name);
    awaitSuccess(method, name + "/offsets", body);
    // Wait until this client sees the new offset, or a later check could pass on the previous
    // offset.
    await().atMost(LIMIT).until(() -> log.subscriptions().get(0).position() == newOffset);
    awaitSuccess("PUT", name + "/resume", Map.of());
  }

  private void stop(String name) {
    awaitSuccess("PUT", name + "/stop", Map.of());
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(
                        deployment
                            .request("GET", "/connectors/" + name + "/status", Map.of())
                            .body())
                    .contains("STOPPED", "\"tasks\":[]"));
  }

  /**
   * Retries a REST request until it succeeds, because a worker rejects requests during a rebalance.
   */
  private void awaitSuccess(String method, String path, Map<String, ?> body) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> {
              var response = deployment.request(method, "/connectors/" + path, body);
              assertThat(response.statusCode()).as(response.body()).isLessThan(300);
            });
  }

  private void create(String name, Map<String, String> settings) throws Exception {
    assertThat(deployment.request("PUT", "/connectors/" + name + "/config", settings).body())
        .contains("\"tasks\"");
  }

  private void assertRejected(String key, String value, String message) throws Exception {
    Map<String, String> settings = settings("orders");
    settings.put(key, value);
    assertThat(deployment.request("PUT", "/connectors/wrong/config", settings).body())
        .contains("configuration is invalid", message);
  }

  private void assertKcatReads(int count) throws IOException {
    if (Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .noneMatch(path -> new File(path, "kcat").canExecute())) {
      System.out.println("SKIPPED: reading with kcat (it is not installed)");
      return;
    }
    Process kcat =
        new ProcessBuilder(
                "kcat",
                "-C",
                "-e",
                "-q",
                "-b",
                deployment.broker,
                "-t",
                "shop.orders",
                "-X",
                "isolation.level=read_committed",
                "-f",
                "%h\\n")
            .redirectErrorStream(true)
            .start();
    assertThat(kcat.inputReader(UTF_8).lines().toList())
        .isEqualTo(IntStream.range(0, count).mapToObj(i -> "raftlog-offset=" + i).toList());
  }

  /**
   * Alternately measures and prints the throughput of the connector and of a plain transactional
   * producer.
   */
  @Test
  @EnabledIfSystemProperty(named = "rate", matches = "true")
  void shouldCopyABacklog() throws Exception {
    int count = 200_000;
    deployment.startWorker("never");
    append(client.log("backlog").producer("shop").join(), 0, count);
    List<byte[]> payloads = LongStream.range(0, count).mapToObj(KafkaConnectIT::payload).toList();
    deployment.awaitWorker();
    for (int round = 1; round <= WARM_UP_ROUNDS + MEASURED_ROUNDS; round++) {
      Map<String, String> settings = settings("backlog");
      settings.put("topic.prefix", round + ".");
      create("round" + round, settings);
      TopicPartition topic = new TopicPartition(round + ".backlog", 0);
      double connector = measureRate(topic, count);
      CompletableFuture<?> produced =
          CompletableFuture.runAsync(() -> produce(topic, payloads, settings));
      double plain = measureRate(topic, 2 * count);
      produced.join();
      System.out.printf(
          Locale.ROOT,
          "%s records/s: connector %.0f, plain producer %.0f, ratio %.2f%n",
          round <= WARM_UP_ROUNDS ? "warm-up" : "measured",
          connector,
          plain,
          connector / plain);
    }
  }

  /**
   * Writes the payloads directly to Kafka, with the connector's producer settings and a similar
   * transaction size.
   */
  private void produce(TopicPartition topic, List<byte[]> payloads, Map<String, String> connector) {
    Map<String, Object> settings =
        new HashMap<>(Map.of("bootstrap.servers", deployment.broker, "transactional.id", "plain"));
    Stream.of("batch.size", "max.request.size", "max.in.flight.requests.per.connection")
        .forEach(key -> settings.put(key, connector.get("producer.override." + key)));
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.initTransactions();
      for (int i = 0; i < payloads.size(); ) {
        producer.beginTransaction();
        for (int end = i + 8_000; i < end; i++) {
          var record = new ProducerRecord<>(topic.topic(), key(i), payloads.get(i));
          record.headers().add("raftlog-offset", Integer.toString(i).getBytes(UTF_8));
          var unused = producer.send(record);
        }
        producer.commitTransaction();
      }
    }
  }

  /**
   * Returns the records per second between the next commit and the commit that reaches an offset.
   */
  private double measureRate(TopicPartition topic, int endOffset) {
    try (KafkaConsumer<byte[], byte[]> reader = reader("read_committed")) {
      Callable<Long> committed = () -> reader.endOffsets(List.of(topic)).get(topic);
      var waiting = await().atMost(LIMIT).pollInSameThread().pollInterval(Duration.ofMillis(20));
      long before = waiting.until(committed, offset -> true);
      long first = waiting.until(committed, offset -> offset > before);
      long startNanos = System.nanoTime();
      long last = waiting.until(committed, offset -> offset >= endOffset);
      return (last - first) * 1e9 / (System.nanoTime() - startNanos);
    }
  }
}
