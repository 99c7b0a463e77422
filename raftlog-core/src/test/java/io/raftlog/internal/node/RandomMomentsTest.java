package io.raftlog.internal.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ClusterBackup;
import io.raftlog.Consistency;
import io.raftlog.LogBackup;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.Subscription;
import io.raftlog.internal.backup.StoredLog;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.LogStorage;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores a cluster to random moments of a run in which leaders change, a log is trimmed, and the
 * members' clocks differ by enough for timestamps to decrease. A consumer of "orders" appends a
 * result to "invoices" before each commit, also while a backup runs.
 */
@Tag("slow")
@Tag("full")
class RandomMomentsTest {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final List<String> LOGS = List.of("invoices", "orders");
  private static final int STEPS = 40;
  private static final int MOMENTS = 60;
  private static final int MAX_RECORDS = 5_000;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final LogOptions OPTIONS =
      LogOptions.builder()
          .electionTimeout(Duration.ofMillis(500))
          .heartbeatInterval(Duration.ofMillis(50))
          .build();

  private final MemoryNetwork network = new MemoryNetwork();
  private final List<Node> nodes = new ArrayList<>();
  private final AtomicLong clock = new AtomicLong(System.currentTimeMillis());
  private final AtomicLong committed = new AtomicLong();
  private final AtomicBoolean isOver = new AtomicBoolean();

  /** The acknowledged records, in the order of {@link #LOGS}. */
  private final List<List<LogRecord>> acknowledged = List.of(new ArrayList<>(), new ArrayList<>());

  @TempDir Path folder;

  @AfterEach
  void close() {
    isOver.set(true);
    nodes.stream()
        .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldLackNoRecordBeforeTheMomentAndNoResultOfACommittedRecord(long seed) throws Exception {
    Random random = new Random(seed);
    start("a", 0);
    start("b", 45_000);
    start("c", -30_000);
    await().atMost(Duration.ofSeconds(30)).until(() -> nodes.stream().allMatch(Node::isReady));
    nodes.get(0).backUpTo(folder, false);
    long from = clock.addAndGet(60_000);
    FutureTask<Void> pipeline = new FutureTask<>(this::runPipeline);
    new Thread(pipeline).start();
    long saved = 0;
    for (int step = 0; step < STEPS; step++) {
      Node node = nodes.get(random.nextInt(3));
      long handled = committed.get();
      switch (random.nextInt(4)) {
        case 0 -> get(node.log("orders").trimBefore(saved));
        case 1 -> {
          node.backUpTo(folder, false);
          saved = handled;
        }
        default -> transfer(LOGS.get(random.nextInt(2)), node);
      }
      await()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> committed.get() > handled || pipeline.isDone());
    }
    isOver.set(true);
    pipeline.get(30, SECONDS);
    long to = clock.getAndAdd(HOUR_MILLIS);
    nodes.get(0).backUpTo(folder, false);

    for (int i = 0; i < MOMENTS; i++) {
      check(random.nextLong(from, to));
    }
  }

  private void transfer(String log, Node to) {
    await()
        .pollInterval(Duration.ofMillis(1))
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptions()
        .until(
            () -> {
              NodeId leader = to.log(log).status().leader().orElseThrow();
              RaftLog leading = nodes.get(MEMBERS.indexOf(leader.value())).log(log);
              return get(leading.transferLeadership(to.id().value())).equals(to.id());
            });
  }

  private Void runPipeline() throws Exception {
    try (Subscription billing = get(nodes.get(0).log("orders").subscription("billing"))) {
      for (long offset = 0; offset < MAX_RECORDS && !isOver.get(); offset++) {
        append("orders", offset);
        append("invoices", offset);
        get(billing.commit(offset + 1));
        committed.set(offset + 1);
      }
    }
    return null;
  }

  private void append(String name, long offset) throws Exception {
    RaftLog log = nodes.get(0).log(name);
    clock.addAndGet(500);
    get(log.append("shop", offset, Message.ofText(name + offset)));
    get(log.endOffset(Consistency.LINEARIZABLE));
    acknowledged.get(LOGS.indexOf(name)).add(get(log.read(offset, 1)).records().get(0));
  }

  private void check(long millis) throws Exception {
    MemoryStorage empty = new MemoryStorage();
    ClusterBackup backup =
        ClusterBackup.restore(empty, "test", "x", folder, Instant.ofEpochMilli(millis));
    try (MemoryStorage storage = empty.reopened()) {
      storage.open("test", new NodeId("x"));
      for (int i = 0; i < LOGS.size(); i++) {
        LogBackup log = backup.logs().get(i).contents();
        List<LogRecord> all = acknowledged.get(i);
        LogStorage stored = storage.openLog(log.logId(), new WriteWaiter("none"));
        List<LogRecord> restored = new ArrayList<>();
        new StoredLog(log.logId(), stored, progress -> {})
            .forEach(log.startOffset(), Long.MAX_VALUE, (record, known) -> restored.add(record));
        assertThat(restored).isEqualTo(all.subList((int) log.startOffset(), (int) log.endOffset()));
        assertThat(all.subList((int) log.endOffset(), all.size()))
            .as("the records of %s that a restore to %s lacks", log.logId(), millis)
            .allMatch(record -> record.timestamp() > millis);
        assertThat(log.lastTimestamp().toEpochMilli()).isLessThanOrEqualTo(millis);
        Checkpoint checkpoint = Checkpoint.decode(stored.storedState().checkpoint());
        Long offset = checkpoint.tables().positions().groups().positions().get("billing");
        assertThat(offset == null ? 0 : offset)
            .isBetween(log.startOffset(), backup.logs().get(0).contents().endOffset());
      }
    }
  }

  private void start(String id, long skewMillis) {
    NodeConfig config =
        new NodeConfig(
            new NodeId(id),
            "test",
            MEMBERS.stream().collect(Collectors.toMap(NodeId::new, name -> name)),
            network.transport(),
            new MemoryStorage(),
            Map.of("invoices", OPTIONS, "orders", OPTIONS),
            Set.of(),
            null,
            false,
            Duration.ZERO,
            null);
    LongSupplier skewed = () -> clock.get() + skewMillis;
    nodes.add(
        Node.start(config, () -> LatestStartTest.withClock(new SystemNodeRuntime(config), skewed)));
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(30, SECONDS);
  }
}
