package io.raftlog.benchmarks.scenario;

import io.raftlog.Events;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.benchmarks.comparison.Meter;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Session;
import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Measures the event store's row of the comparison, first with raftlog and then with PostgreSQL.
 * Each writer reads the history of a random key, and then appends an event to it.
 */
public final class EventStoreRow {
  private static final String LOG = RaftLogNodes.INDEXED_LOG;
  private static final int HISTORY = 10;
  private static final int WRITERS = 64;

  private EventStoreRow() {}

  /** Stores the given number of events, ten for each key, and measures both systems. */
  public static void measure(int events, Path directory, Meter meter)
      throws IOException, InterruptedException, SQLException {
    int keys = Math.max(1, events / HISTORY);
    try (LocalCluster cluster = new LocalCluster(directory, 1)) {
      Events store = fill(cluster, keys);
      meter.measure(
          Row.EVENTS,
          Meter.Subject.inThisJvm(ContenderKind.RAFTLOG.label(), null),
          writers(keys, key -> readAndAppend(store, key)));
    }
    try (PostgresEvents postgres =
        new PostgresEvents(directory.resolve("postgres"), WRITERS, keys, HISTORY)) {
      meter.measure(
          Row.EVENTS,
          Meter.Subject.inThisJvm(Session.POSTGRESQL, postgres.description()),
          writers(keys, key -> postgres.readAndAppend(key, EventsScenario.payload())));
    }
  }

  private static Events fill(LocalCluster cluster, int keys) throws InterruptedException {
    cluster.node(0).createLog(LOG).join();
    Producer importer = EventsScenario.leader(cluster, LOG).log(LOG).producer("import").join();
    for (int i = 0; i < keys * HISTORY; i++) {
      Message event = EventsScenario.event("key-" + i % keys);
      var unused = importer.whenRoom(() -> importer.append(event));
    }
    importer.flush().join();
    EventsScenario.awaitIndexes(cluster);
    return EventsScenario.leader(cluster, LOG).events(LOG);
  }

  private static CompletableFuture<?> readAndAppend(Events events, String key) {
    return events
        .read(key, 0, record -> {})
        .thenCompose(
            version -> events.append(key, version, List.of(Message.of(EventsScenario.payload()))));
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
