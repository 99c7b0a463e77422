package io.raftlog.benchmarks.scenario;

import io.raftlog.Decider;
import io.raftlog.Events;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLogs;
import io.raftlog.benchmarks.comparison.Meter;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Session;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import io.raftlog.harness.TrialException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Measures the event store's rows of the comparison, first with raftlog and then with PostgreSQL.
 * Each writer reads the history of a random key, and then appends an event to it.
 */
public final class EventStoreRow {
  private static final String LOG = RaftLogNodes.INDEXED_LOG;
  private static final int HISTORY = 10;
  private static final int WRITERS = 64;

  private EventStoreRow() {}

  /**
   * Measures both systems in each requested row. Calls lengthen the histories, so every measurement
   * begins with a new store, which has the given number of events, ten for each key.
   */
  public static void measure(int events, Path directory, Meter meter)
      throws IOException, InterruptedException, SQLException {
    int keys = Math.max(1, events / HISTORY);
    for (Row row : meter.session().rows()) {
      Path folder = Files.createDirectories(directory.resolve(row.label()));
      measureRaftLog(row, keys, folder, meter);
      try (PostgresEvents postgres =
          new PostgresEvents(folder.resolve("postgres"), WRITERS, keys, HISTORY)) {
        meter.measure(
            row,
            Meter.Subject.inThisJvm(Session.POSTGRESQL, postgres.description()),
            writers(keys, key -> postgres.readAndAppend(key, EventsScenario.payload())));
      }
    }
  }

  private static void measureRaftLog(Row row, int keys, Path directory, Meter meter)
      throws IOException, InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try (LocalCluster cluster = new LocalCluster(directory, 1)) {
      fill(cluster, keys);
      RaftLogs leader = EventsScenario.leader(cluster, LOG);
      Events events = leader.events(LOG);
      Decider<Integer> counts = leader.decider(LOG, () -> 0, (count, event) -> count + 1);
      Function<String, CompletableFuture<?>> call =
          row == Row.DECIDE
              ? key -> CompletableFuture.runAsync(() -> decide(counts, key), threads)
              : key -> readAndAppend(events, key);
      meter.measure(
          row, Meter.Subject.inThisJvm(ContenderKind.RAFTLOG.label(), null), writers(keys, call));
    } finally {
      threads.shutdownNow();
    }
  }

  private static void fill(LocalCluster cluster, int keys) throws InterruptedException {
    cluster.node(0).createLog(LOG).join();
    Producer importer = EventsScenario.leader(cluster, LOG).log(LOG).producer("import").join();
    for (int i = 0; i < keys * HISTORY; i++) {
      Message event = EventsScenario.event("key-" + i % keys);
      var unused = importer.whenRoom(() -> importer.append(event));
    }
    importer.flush().join();
    EventsScenario.awaitIndexes(cluster);
  }

  private static CompletableFuture<?> readAndAppend(Events events, String key) {
    return events
        .read(key, 0, record -> {})
        .thenCompose(
            version -> events.append(key, version, List.of(Message.of(EventsScenario.payload()))));
  }

  private static void decide(Decider<Integer> counts, String key) {
    try {
      counts.decide(
          UUID.randomUUID().toString(),
          key,
          "append",
          count -> {
            TrialException.unless(count >= HISTORY, "a history has fewer events than were stored");
            return List.of(Message.of(EventsScenario.payload()));
          });
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TrialException("interrupted in decide", e);
    }
  }

  private static Meter.Load writers(int keys, Function<String, CompletableFuture<?>> call) {
    ClosedLoop loop =
        new ClosedLoop(
            WRITERS, () -> call.apply("key-" + ThreadLocalRandom.current().nextInt(keys)));
    return time -> {
      loop.reset();
      loop.run(time, () -> {});
      return Map.of(Row.RATE, loop.callsPerSecond());
    };
  }
}
