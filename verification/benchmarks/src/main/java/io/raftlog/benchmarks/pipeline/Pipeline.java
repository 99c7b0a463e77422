package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.comparison.Meter;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Measures the rows of the comparison that have a consumer group, for one contender. The producer
 * and the consumers run in this JVM. Used by one thread.
 */
public final class Pipeline {
  private static final String BACKLOG = "backlog";
  private static final List<String> TOPICS = List.of(LiveLoad.TOPIC, BACKLOG);
  private static final String ORDINARY_BACKLOG = "ordinary";

  /** The ordinary backlog has 120 MB, and takes 20 s to write. */
  private static final int ORDINARY_RECORDS = 100_000;

  private static final int CLIENT_CONSUMERS = 8;
  private static final int FILL_IN_FLIGHT = 8_192;

  /** A row whose handler waits in each call. The row's label is the topic of its backlog. */
  private record WaitingLoad(Row row, int records, int maxBatch, Duration delay) {}

  private static final List<WaitingLoad> WAITING_LOADS =
      List.of(
          new WaitingLoad(Row.WAITING_SINGLE, 4 * Arrivals.KEYS, 1, Duration.ofMillis(10)),
          new WaitingLoad(Row.WAITING_BATCH, 96 * Arrivals.KEYS, 256, Duration.ofMillis(100)),
          new WaitingLoad(Row.KEYS_DOWN, 4 * Arrivals.KEYS, 1, Duration.ofMillis(10)));

  private final Clients clients;
  private final Payloads payloads;
  private final Meter meter;
  private final Meter.Subject subject;
  private volatile Arrivals arrivals = new Arrivals();

  private Pipeline(Clients clients, Payloads payloads, Meter meter, Meter.Subject subject) {
    this.clients = clients;
    this.payloads = payloads;
    this.meter = meter;
    this.subject = subject;
  }

  /** Measures three raftlog members in this JVM, each of which runs one consumer. */
  public static void measureEmbedded(
      Payloads payloads, int backlogRecords, Path directory, Meter meter)
      throws IOException, InterruptedException {
    try (EmbeddedMembers members = new EmbeddedMembers(directory, TOPICS)) {
      Meter.Subject subject = Meter.Subject.inThisJvm(ContenderKind.RAFTLOG.label(), null);
      Pipeline pipeline = new Pipeline(members, payloads, meter, subject);
      pipeline.live(Row.EMBEDDED_LIVE, members.count());
      pipeline.backlog(backlogRecords, Map.of(Row.EMBEDDED_BACKLOG, members.count()));
    }
  }

  /** Starts three server processes, and measures the session's contenders on them in turn. */
  public static void measureClients(
      Payloads payloads, int backlogRecords, Path directory, Meter meter)
      throws IOException, InterruptedException {
    boolean isRaftLog = meter.session().kinds().contains(ContenderKind.RAFTLOG);
    List<WaitingLoad> waitingLoads =
        WAITING_LOADS.stream().filter(load -> meter.wants(load.row())).toList();
    List<String> topics = new ArrayList<>(TOPICS);
    topics.add(ORDINARY_BACKLOG);
    waitingLoads.forEach(load -> topics.add(load.row().label()));
    try (Servers servers = new Servers()) {
      List<String> addresses =
          servers.start(isRaftLog ? ContenderKind.RAFTLOG : ContenderKind.KAFKA, directory, topics);
      for (ContenderKind kind : meter.session().kinds()) {
        Clients clients =
            isRaftLog
                ? new RaftLogClients(addresses)
                : new KafkaClients(addresses, topics, kind == ContenderKind.KAFKA_FLUSH);
        Meter.Subject subject =
            new Meter.Subject(kind.label(), clients.description(), servers::cpuTime);
        Pipeline pipeline = new Pipeline(clients, payloads, meter, subject);
        pipeline.live(Row.LIVE, CLIENT_CONSUMERS);
        pipeline.backlog(backlogRecords, Map.of(Row.BACKLOG_1, 1, Row.BACKLOG_8, CLIENT_CONSUMERS));
        pipeline.ordinaryBacklog(
            Math.min(ORDINARY_RECORDS, backlogRecords),
            Map.of(Row.ORDINARY_1, 1, Row.ORDINARY_8, CLIENT_CONSUMERS));
        for (WaitingLoad load : waitingLoads) {
          pipeline.waiting(load, Math.min(load.records(), backlogRecords));
        }
      }
    }
  }

  private void live(Row saturated, int consumers) throws IOException, InterruptedException {
    List<Row> paced = meter.session().rows().stream().filter(row -> row.perSecond() > 0).toList();
    if (!meter.wants(saturated) && paced.isEmpty()) {
      return;
    }
    LiveLoad load = new LiveLoad(payloads);
    Clients.Sender producer = clients.producer(LiveLoad.TOPIC);
    Clients.Group group =
        clients.group(LiveLoad.TOPIC, consumers, Clients.Handler.of(load::handle));
    try (group) {
      if (meter.wants(saturated)) {
        meter.measure(saturated, subject, time -> load.saturate(producer, time));
      }
      for (Row row : paced) {
        load.pace(row, clients.pacedProducer(LiveLoad.TOPIC, row), meter, subject);
      }
    }
  }

  private void backlog(int records, Map<Row, Integer> consumers)
      throws IOException, InterruptedException {
    if (consumers.keySet().stream().anyMatch(meter::wants)) {
      fill(BACKLOG, records);
      measureDrains(BACKLOG, records, consumers);
    }
  }

  /** Writes a backlog with the producer and the schedule of a paced row, and drains it. */
  private void ordinaryBacklog(int records, Map<Row, Integer> consumers)
      throws IOException, InterruptedException {
    if (consumers.keySet().stream().anyMatch(meter::wants)) {
      Source source = new Source(payloads, FILL_IN_FLIGHT);
      Clients.Sender producer = clients.pacedProducer(ORDINARY_BACKLOG, Row.PACED_5000);
      new FixedRate(source, producer, Row.PACED_5000.perSecond()).sendUpTo(records);
      source.flush();
      measureDrains(ORDINARY_BACKLOG, records, consumers);
    }
  }

  private void measureDrains(String topic, int records, Map<Row, Integer> consumers)
      throws IOException, InterruptedException {
    for (Row row : consumers.keySet().stream().filter(meter::wants).sorted().toList()) {
      try (Clients.Group group =
          clients.group(
              topic, Objects.requireNonNull(consumers.get(row)), Clients.Handler.of(this::count))) {
        meter.measure(row, subject, time -> drain(group, records, time));
      }
    }
  }

  private void waiting(WaitingLoad load, int records) throws IOException, InterruptedException {
    fill(load.row().label(), records);
    if (load.row() == Row.KEYS_DOWN) {
      OutageLoad outage = new OutageLoad(records, OutageLoad.SILENCE);
      try (Clients.Group group = waitingGroup(load, outage::handle)) {
        meter.measure(load.row(), subject, time -> outage.run(group::rewind));
      }
    } else {
      try (Clients.Group group = waitingGroup(load, this::count)) {
        meter.measure(load.row(), subject, time -> drain(group, records, time));
      }
    }
  }

  private Clients.Group waitingGroup(WaitingLoad load, Consumer<ByteBuffer> onRecord)
      throws InterruptedException {
    Clients.Handler handler =
        new Clients.Handler(load.maxBatch(), () -> waitInHandler(load.delay()), onRecord);
    return clients.group(load.row().label(), clients.consumersForAllPartitions(), handler);
  }

  private void waitInHandler(Duration delay) {
    arrivals.start();
    long endNanos = System.nanoTime() + delay.toNanos();
    for (long left = delay.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  private void count(ByteBuffer payload) {
    arrivals.add(Arrivals.numberOf(payload));
  }

  private void fill(String topic, int records) throws InterruptedException {
    Source source = new Source(payloads, FILL_IN_FLIGHT);
    Clients.Sender producer = clients.producer(topic);
    while (source.sent() < records) {
      source.send(producer);
    }
    source.flush();
  }

  /** Drains the backlog repeatedly. The time for rewinding the group is not part of the rate. */
  private Map<String, Double> drain(Clients.Group group, long records, Duration time)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    long drainNanos = 0;
    long handled = 0;
    do {
      arrivals = new Arrivals(records);
      group.rewind();
      arrivals.await(records);
      drainNanos += arrivals.elapsedNanos();
      handled += records;
    } while (System.nanoTime() - startNanos < time.toNanos());
    return Map.of(Row.RATE, handled * 1e9 / drainNanos);
  }
}
