package io.raftlog.benchmarks.pipeline;

import io.raftlog.benchmarks.comparison.Meter;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.Payloads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Measures the rows of the comparison that have a consumer group, for one contender. The producer
 * and the consumers run in this JVM. Used by one thread.
 */
public final class Pipeline {
  private static final String BACKLOG = "backlog";
  private static final List<String> TOPICS = List.of(LiveLoad.TOPIC, BACKLOG);
  private static final int CLIENT_CONSUMERS = 8;
  private static final int FILL_IN_FLIGHT = 8_192;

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
      pipeline.live(Row.EMBEDDED_LIVE, Row.EMBEDDED_PACED, members.count());
      pipeline.backlog(backlogRecords, Map.of(Row.EMBEDDED_BACKLOG, members.count()));
    }
  }

  /** Starts three server processes, and measures the session's contenders on them in turn. */
  public static void measureClients(
      Payloads payloads, int backlogRecords, Path directory, Meter meter)
      throws IOException, InterruptedException {
    boolean isRaftLog = meter.session().kinds().contains(ContenderKind.RAFTLOG);
    try (Servers servers = new Servers()) {
      List<String> addresses =
          servers.start(isRaftLog ? ContenderKind.RAFTLOG : ContenderKind.KAFKA, directory, TOPICS);
      for (ContenderKind kind : meter.session().kinds()) {
        Clients clients =
            isRaftLog
                ? new RaftLogClients(addresses)
                : new KafkaClients(addresses, TOPICS, kind == ContenderKind.KAFKA_FLUSH);
        Meter.Subject subject =
            new Meter.Subject(kind.label(), clients.description(), servers::cpuTime);
        Pipeline pipeline = new Pipeline(clients, payloads, meter, subject);
        pipeline.live(Row.LIVE, Row.PACED, CLIENT_CONSUMERS);
        pipeline.backlog(backlogRecords, Map.of(Row.BACKLOG_1, 1, Row.BACKLOG_8, CLIENT_CONSUMERS));
      }
    }
  }

  private void live(Row saturated, Row paced, int consumers)
      throws IOException, InterruptedException {
    if (!meter.wants(saturated) && !meter.wants(paced)) {
      return;
    }
    LiveLoad load = new LiveLoad(payloads);
    Clients.Sender producer = clients.producer(LiveLoad.TOPIC);
    Clients.Group group = clients.group(LiveLoad.TOPIC, consumers, load::handle);
    try (group) {
      if (meter.wants(saturated)) {
        meter.measure(saturated, subject, time -> load.saturate(producer, time));
      }
      if (meter.wants(paced)) {
        Clients.Sender immediate = clients.producerWithoutLinger(LiveLoad.TOPIC).orElse(producer);
        meter.measure(paced, subject, time -> load.pace(immediate, time));
      }
    }
  }

  private void backlog(int records, Map<Row, Integer> consumers)
      throws IOException, InterruptedException {
    List<Row> rows = consumers.keySet().stream().filter(meter::wants).sorted().toList();
    if (rows.isEmpty()) {
      return;
    }
    Source source = new Source(payloads, FILL_IN_FLIGHT);
    Clients.Sender producer = clients.producer(BACKLOG);
    while (source.sent() < records) {
      source.send(producer);
    }
    source.flush();
    for (Row row : rows) {
      try (Clients.Group group =
          clients.group(
              BACKLOG,
              Objects.requireNonNull(consumers.get(row)),
              payload -> arrivals.add(Arrivals.numberOf(payload)))) {
        meter.measure(row, subject, time -> drain(group, records, time));
      }
    }
  }

  /** Drains the backlog repeatedly. The time for rewinding the group is not part of the rate. */
  private Map<String, Double> drain(Clients.Group group, long records, Duration time)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    long drainNanos = 0;
    long handled = 0;
    do {
      arrivals = new Arrivals();
      group.rewind();
      arrivals.await(records);
      drainNanos += arrivals.nanosSinceFirst();
      handled += records;
    } while (System.nanoTime() - startNanos < time.toNanos());
    return Map.of(Row.RATE, handled * 1e9 / drainNanos);
  }
}
