package io.raftlog.trials.speed;

import io.raftlog.ConsumeOptions;
import io.raftlog.harness.Console;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.Scratch;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import io.raftlog.harness.database.PostgresServer;
import io.raftlog.harness.faults.TcpProxy;
import io.raftlog.spring.RaftLogListeners;
import io.raftlog.spring.RaftLogTemplate;
import io.raftlog.trials.speed.Billing.Order;
import io.raftlog.trials.speed.Billing.Turn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Measures how fast a transactional listener and a queue table drain a backlog while PostgreSQL is
 * 1 ms away: {@code mvn -q -Plistener-speed}. The contenders take turns, so that drift in the
 * host's speed affects them equally. Owned by the main thread.
 */
public final class ListenerSpeed {
  private static final Duration DISTANCE = Duration.ofMillis(1);
  private static final Duration WARM_UP = Duration.ofSeconds(25);
  private static final Duration MEASUREMENT = Duration.ofSeconds(30);
  private static final Duration TURN_LIMIT = Duration.ofMinutes(1);
  private static final int BATCH_SIZE = ConsumeOptions.DEFAULT.maxBatch();
  private static final int SINGLE_BACKLOG = 300;
  private static final int BATCH_BACKLOG = 50 * BATCH_SIZE;
  private static final int PINGS = 500;

  private enum Contender {
    LISTENER("Listener"),
    QUEUE("Queue table"),
    BATCH_LISTENER("Listener with `batch = true`"),
    BATCH_QUEUE("Queue table in batches");

    private final String label;

    Contender(String label) {
      this.label = label;
    }
  }

  @EnableAutoConfiguration
  static final class Application {}

  private final Console console = Console.standard();
  private final ConfigurableApplicationContext service;
  private final JdbcTemplate jdbc;
  private final Billing billing;
  private final RaftLogListeners listeners;

  private ListenerSpeed(ConfigurableApplicationContext service) {
    this.service = service;
    jdbc = service.getBean(JdbcTemplate.class);
    billing = service.getBean(Billing.class);
    listeners = service.getBean(RaftLogListeners.class);
  }

  public static void main(String[] arguments) throws InterruptedException {
    Path directory = Scratch.create("listener-speed-");
    try (PostgresServer server =
            PostgresServer.tryStart(directory)
                .orElseThrow(
                    () -> new TrialException("this benchmark needs PostgreSQL; install it"));
        TcpProxy link = TcpProxy.start(server.port());
        var service = start(directory, server, link)) {
      link.delayRequests(DISTANCE);
      new ListenerSpeed(service).run();
    }
    Scratch.delete(directory);
  }

  private static ConfigurableApplicationContext start(
      Path directory, PostgresServer server, TcpProxy link) {
    return new SpringApplicationBuilder(Application.class, Billing.class, QueueTable.class)
        .initializers(context -> context.getBeanFactory().registerSingleton("link", link))
        .run(
            "--spring.config.name=none", // application.yaml belongs to the payment service.
            "--spring.application.name=billing",
            "--spring.main.banner-mode=off",
            "--spring.datasource.url=" + server.urlThrough(link.port()),
            "--raftlog.id=n1",
            "--raftlog.members.n1=" + FreePorts.HOST + ":" + FreePorts.find(1).get(0),
            "--raftlog.data=" + directory.resolve("n1"),
            "--raftlog.logs=" + Billing.SINGLE_LOG + "," + Billing.BATCH_LOG,
            "--raftlog.jdbc.initialize-schema=always");
  }

  private void run() throws InterruptedException {
    listeners.stop();
    jdbc.execute("CREATE TABLE invoice (id BIGINT PRIMARY KEY, item TEXT NOT NULL)");
    jdbc.execute("CREATE TABLE job (id BIGINT PRIMARY KEY, payload TEXT NOT NULL)");
    console.say("warming up for %d s", WARM_UP.toSeconds());
    takeTurns(WARM_UP);
    console.say("measuring for %d s", MEASUREMENT.toSeconds());
    Map<Contender, List<Turn>> results = takeTurns(MEASUREMENT);
    console.say(
        "SELECT 1 takes %.2f ms", median(DoubleStream.generate(this::pingMillis).limit(PINGS)));
    console.print("| | Round trips for each record | Records/s: median (range) | Turns |");
    console.print("| --- | ---: | ---: | ---: |");
    results.forEach((contender, turns) -> console.print(row(contender, turns)));
  }

  private Map<Contender, List<Turn>> takeTurns(Duration duration) throws InterruptedException {
    Map<Contender, List<Turn>> results = new EnumMap<>(Contender.class);
    for (long start = System.nanoTime(); System.nanoTime() - start < duration.toNanos(); ) {
      for (Contender contender : Contender.values()) {
        jdbc.execute("TRUNCATE invoice, job");
        Turn turn =
            switch (contender) {
              case LISTENER -> drainLog(Billing.SINGLE_LOG, SINGLE_BACKLOG);
              case QUEUE -> drainQueue(1, SINGLE_BACKLOG);
              case BATCH_LISTENER -> drainLog(Billing.BATCH_LOG, BATCH_BACKLOG);
              case BATCH_QUEUE -> drainQueue(BATCH_SIZE, BATCH_BACKLOG);
            };
        results.computeIfAbsent(contender, unused -> new ArrayList<>()).add(turn);
      }
    }
    return results;
  }

  private Turn drainLog(String log, int backlog) throws InterruptedException {
    RaftLogTemplate template = service.getBean(RaftLogTemplate.class);
    List<Order> orders = orders(backlog);
    for (int from = 0; from < backlog; from += BATCH_SIZE) {
      template.appendAll(log, orders.subList(from, Math.min(backlog, from + BATCH_SIZE))).join();
    }
    listeners.start();
    Waiting.until("the backlog of " + log, TURN_LIMIT, () -> billing.recordsInTurn() >= backlog);
    listeners.stop();
    return endTurn(backlog);
  }

  private Turn drainQueue(int batchSize, int backlog) {
    QueueTable queue = service.getBean(QueueTable.class);
    queue.fill(orders(backlog));
    queue.drain(backlog, batchSize);
    return endTurn(backlog);
  }

  private static List<Order> orders(int count) {
    return IntStream.range(0, count).mapToObj(id -> new Order(id, "item " + id)).toList();
  }

  private Turn endTurn(int backlog) {
    int invoices = jdbc.queryForList("SELECT count(*) FROM invoice", Integer.class).get(0);
    TrialException.unless(
        invoices == backlog && billing.recordsInTurn() == backlog,
        "%d orders led to %d deliveries and %d invoices"
            .formatted(backlog, billing.recordsInTurn(), invoices));
    return billing.endTurn();
  }

  private double pingMillis() {
    long start = System.nanoTime();
    jdbc.execute("SELECT 1");
    return (double) (System.nanoTime() - start) / 1e6;
  }

  private static String row(Contender contender, List<Turn> turns) {
    var rates = turns.stream().mapToDouble(Turn::recordsPerSecond).summaryStatistics();
    return String.format(
        Locale.ROOT,
        "| %s | %.3g | %,.0f (%,.0f to %,.0f) | %d |",
        contender.label,
        median(turns.stream().mapToDouble(Turn::roundTripsPerRecord)),
        median(turns.stream().mapToDouble(Turn::recordsPerSecond)),
        rates.getMin(),
        rates.getMax(),
        turns.size());
  }

  private static double median(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
