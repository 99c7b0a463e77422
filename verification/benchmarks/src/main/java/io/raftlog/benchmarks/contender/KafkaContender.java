package io.raftlog.benchmarks.contender;

import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.load.AppendLoad;
import io.raftlog.benchmarks.load.DrainLoad;
import io.raftlog.benchmarks.load.LiveLoad;
import io.raftlog.benchmarks.load.Load;
import io.raftlog.benchmarks.load.Source;
import io.raftlog.harness.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.utils.AppInfoParser;

/** Three Kafka brokers, and the settings of their clients in each row. */
final class KafkaContender implements Contender {
  /** Lets the kernel size the socket buffers, and starts no more threads than two cores can use. */
  private static final Map<String, String> BROKER =
      Map.of(
          "min.insync.replicas", "2",
          "socket.send.buffer.bytes", "-1",
          "socket.receive.buffer.bytes", "-1",
          "replica.socket.receive.buffer.bytes", "-1",
          "num.io.threads", "2",
          // One group and one transactional id are active at a time.
          "offsets.topic.num.partitions", "1",
          "transaction.state.log.num.partitions", "1",
          "add.partitions.to.txn.retry.backoff.ms",
              String.valueOf(TransactionalStep.RETRY_BACKOFF_MILLIS));

  /** For one partition: each request takes all records that arrived during the previous request. */
  private static final Map<String, Object> ONE_PARTITION =
      Map.of(
          "compression.type", "lz4",
          "linger.ms", 0,
          "batch.size", 1_000_000,
          "max.in.flight.requests.per.connection", 1);

  /**
   * Keeps the default {@code linger.ms} of 5, and fills larger batches when records are waiting.
   */
  private static final Map<String, Object> LARGE_BATCHES =
      Map.of("compression.type", "lz4", "batch.size", 131_072);

  /** At a low rate, lingering only adds latency. */
  private static final Map<String, Object> NO_LINGER =
      Map.of("compression.type", "lz4", "linger.ms", 0);

  /** Fewer requests leave more CPU time for the transactions, which decide the latency. */
  private static final Map<String, Object> LONG_LINGER =
      Map.of("compression.type", "lz4", "linger.ms", 25);

  /** Sends a batch only when the producer is flushed. */
  private static final Map<String, Object> UNTIL_FLUSH =
      Map.of("compression.type", "lz4", "batch.size", 131_072, "linger.ms", 10_000);

  /** Gives each record its own batch. */
  private static final Map<String, Object> NO_BATCHES =
      Map.of("batch.size", 0, "linger.ms", 0, "acks", "1");

  private final KafkaClients clients;

  KafkaContender(Path directory) throws Exception {
    List<Integer> ports = FreePorts.find(2 * REPLICAS);
    List<KafkaBroker> brokers = new ArrayList<>();
    for (int i = 0; i < REPLICAS; i++) {
      brokers.add(new KafkaBroker(new Seat(i, ports, directory, false), BROKER));
    }
    brokers.stream().map(KafkaBroker::start).toList().forEach(CompletableFuture::join);
    clients = new KafkaClients(FreePorts.HOST + ":" + ports.get(0));
  }

  @Override
  public String version() {
    return "Apache Kafka " + AppInfoParser.getVersion();
  }

  @Override
  public Load open(Row row, Entrant entrant, int records, Payloads payloads) throws Exception {
    return switch (row.section()) {
      case APPENDS -> appends(row, entrant == Entrant.KAFKA_FSYNC, records, payloads);
      case CLIENTS -> live(row, records, payloads);
      case PIPELINE -> pipeline(row, records, payloads);
      case BACKLOGS -> backlog(row, records, payloads);
      case READS -> singles(row, records, payloads);
      case REQUESTS, EVENTS -> throw new IllegalArgumentException("Kafka has no row " + row);
    };
  }

  /** The topic has one partition, to match the total order of a raftlog log. */
  private Load appends(Row row, boolean syncs, int records, Payloads payloads) throws Exception {
    String topic = row.label() + (syncs ? "-fsync" : "");
    clients.create(
        new NewTopic(topic, 1, (short) REPLICAS)
            .configs(syncs ? Map.of("flush.messages", "1") : Map.of()),
        1);
    return new AppendLoad(row, records, payloads, clients.sender(topic, ONE_PARTITION));
  }

  private Load live(Row row, int records, Payloads payloads) throws Exception {
    String topic = create(row.label());
    Source.Sender sender = clients.sender(topic, row.perSecond() > 0 ? NO_LINGER : LARGE_BATCHES);
    LiveLoad load = new LiveLoad(row, records, payloads, sender);
    clients.startGroup(topic, row.consumers(), Map.of(), KafkaGroup.eachValue(load::handle));
    return load;
  }

  private Load pipeline(Row row, int records, Payloads payloads) throws Exception {
    String input = create(row.label());
    String output = create(row.label() + "-results");
    TransactionalStep.start(clients, input, output);
    Source.Sender sender = clients.sender(input, row.perSecond() > 0 ? LONG_LINGER : LARGE_BATCHES);
    LiveLoad load = new LiveLoad(row, records, payloads, sender);
    clients.startGroup(
        output,
        row.consumers(),
        Map.of("isolation.level", "read_committed"),
        KafkaGroup.eachValue(load::handle));
    return load;
  }

  private Load backlog(Row row, int records, Payloads payloads) throws Exception {
    String topic = create(row.label());
    KafkaProducer<byte[], byte[]> producer = clients.producer(UNTIL_FLUSH);
    Source source = new Source(payloads, KafkaClients.senderOf(producer, topic), BACKLOG_BATCH);
    while (source.sent() < records) {
      source.send((int) Math.min(BACKLOG_BATCH, records - source.sent()));
      producer.flush();
    }
    source.flush();
    return drain(row, topic, records);
  }

  /** The topic is on one broker, because a consumer reads only a partition's leader. */
  private Load singles(Row row, int records, Payloads payloads) throws Exception {
    Map<Integer, List<Integer>> replicas =
        IntStream.range(0, PARTITIONS)
            .boxed()
            .collect(Collectors.toMap(partition -> partition, partition -> List.of(0)));
    clients.create(new NewTopic(row.label(), replicas), PARTITIONS);
    Source source = new Source(payloads, clients.sender(row.label(), NO_BATCHES), row.inFlight());
    source.send(records);
    source.flush();
    return drain(row, row.label(), records);
  }

  private Load drain(Row row, String topic, int records) throws InterruptedException {
    return new DrainLoad(
        records,
        handler ->
            clients.startGroup(topic, row.consumers(), Map.of(), KafkaGroup.eachValue(handler)));
  }

  private String create(String topic) throws Exception {
    clients.create(new NewTopic(topic, PARTITIONS, (short) REPLICAS), PARTITIONS);
    return topic;
  }

  @Override
  public void closeLoads() throws Exception {
    clients.closeAll();
  }
}
