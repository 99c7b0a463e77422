package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.LogOptions;
import io.raftlog.Message;
import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The program of {@link LimitsPageTest}: it ages the logs of one node, and measures its heap. */
final class AgedNode {
  enum Use {
    CHECKSUMS,
    RECENT_KEYS,
    PRODUCER_IDS,
    CACHES_AND_BUFFERS,
    EACH_KIND_OF_CALL,
    ALL_CALLS_ON_MANY_LOGS
  }

  private interface Append {
    CompletableFuture<?> call(String log, int number);
  }

  private static final int REMEMBERED_RECORDS = 65_536;
  private static final int ONE_READ_BYTES = 2 << 20;
  private static final LogOptions UNCACHED = LogOptions.builder().cacheBytes(0).build();

  private final HeapFigures figures = new HeapFigures();
  private final long checksumBytes = figures.bytes("Checksums");
  private final Path directory;
  private RaftLogNode node;
  private List<String> logs;

  private AgedNode(Path directory) throws IOException {
    this.directory = directory;
  }

  public static void main(String[] args) {
    try {
      AgedNode aged = new AgedNode(Path.of(args[1], "data"));
      switch (Use.valueOf(args[0])) {
        case CHECKSUMS -> aged.checkChecksums();
        case RECENT_KEYS -> aged.checkRecentKeys();
        case PRODUCER_IDS -> aged.checkProducerIds();
        case CACHES_AND_BUFFERS -> aged.checkCachesAndBuffers();
        case EACH_KIND_OF_CALL -> PendingCallsHeap.checkEachKind();
        case ALL_CALLS_ON_MANY_LOGS -> PendingCallsHeap.checkAllKindsOnManyLogs();
      }
      System.exit(0);
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void checkChecksums() throws Exception {
    start("log", 5, UNCACHED);
    long before = liveBytes();

    // Two producers alternate, so that the log cannot merge two appends into one run.
    appendToEach(70_000, 200, (log, i) -> node.log(log).append("pod" + i % 2, i / 2, new byte[8]));
    checkEachLog("checksums", before, checksumBytes);

    start("log", 5, UNCACHED);
    checkEachLog("checksums after a restart", before, checksumBytes);
  }

  private void checkRecentKeys() throws Exception {
    int cacheBytes = 128 << 10;
    start("events", 2, LogOptions.builder().cacheBytes(cacheBytes).build());
    // The leader remembers all keys from the first conditional append on.
    logs.forEach(log -> node.events(log).appendRequest("first", Message.ofText("event")).join());
    long before = liveBytes();

    // Each lookup waits for the key index, so that the index does not fill a cache from disk.
    appendToEach(
        90_000,
        200,
        (log, i) ->
            CompletableFuture.allOf(
                node.log(log)
                    .append("pod" + i % 2, i / 2, Message.ofText("e").withTextKey("k" + i)),
                i % 200 == 0 ? node.events(log).last("k0") : CompletableFuture.allOf()));

    checkEachLog("recent keys", before, cacheBytes + checksumBytes + figures.bytes("Recent keys"));
  }

  private void checkProducerIds() throws Exception {
    start("log", 2, UNCACHED);
    long before = liveBytes();

    appendToEach(
        105_000,
        300,
        (log, i) -> node.log(log).append("checkout-pod-" + i / 3, i % 3, new byte[8]));

    long ids = UNCACHED.maxProducers() * figures.bytes("Each producer id");
    checkEachLog("producer ids", before, ids + figures.bytes("Evicted and expired"));
  }

  private void checkCachesAndBuffers() throws Exception {
    int records = 1_100;
    start("log", 1, LogOptions.DEFAULT, "small");
    long oneLog = liveBytes();
    start("log", 40, LogOptions.DEFAULT);
    check("39 unused logs", oneLog, 39 * figures.bytes("An unused log"));
    long before = liveBytes();
    long newest = figures.share("Cache of the newest entries");
    long checksums = logs.size() * checksumBytes * records / REMEMBERED_RECORDS;

    appendToEach(records, 1, this::appendAndRead);
    check("the newest entries", before, newest + checksums);

    appendToEach(1, 1, (log, i) -> node.log(log).append("import", 0, new byte[700_000]));
    appendToEach(records, 1, (log, i) -> node.log(log).append("shop", records + i, new byte[60]));
    check("small appends after a burst", before, newest + 2 * checksums);

    start("log", 40, LogOptions.DEFAULT);
    before = liveBytes();
    readEach(2 * records);
    check("older entries", before, figures.share("Cache of older entries") + ONE_READ_BYTES);
  }

  /** Reads the new record, because a cached entry grows when it is first read. */
  private CompletableFuture<?> appendAndRead(String log, int sequence) {
    return node.log(log)
        .append("shop", sequence, new byte[60])
        .thenCompose(appended -> node.log(log).read(appended.offset()));
  }

  private void readEach(int records) {
    for (String log : logs) {
      for (long offset = 0; offset < records; ) {
        offset = node.log(log).read(offset).join().nextOffset();
      }
    }
  }

  /** Starts or restarts the node. Logs with the prefix "events" get a key index. */
  private void start(String prefix, int count, LogOptions options) throws Exception {
    start(prefix, count, options, "large");
  }

  private void start(String prefix, int count, LogOptions options, String cluster)
      throws Exception {
    if (node != null) {
      node.close();
    }
    logs = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    RaftLogNode.Builder builder =
        RaftLogNode.builder("n1")
            .cluster(cluster)
            .member("n1", "in-memory")
            .transport(new MemoryNetwork().transport())
            .storage(RocksDbStorage.at(directory.resolve(cluster)));
    logs.forEach(log -> builder.log(log, options));
    if (prefix.equals("events")) {
      logs.forEach(builder::indexKeys);
    }
    node = builder.start();
    node.awaitReady(Duration.ofMinutes(1));
  }

  /** Appends {@code records} records to each log, with {@code inFlight} of them at a time. */
  private void appendToEach(int records, int inFlight, Append append) {
    for (int first = 0; first < records; first += inFlight) {
      List<CompletableFuture<?>> calls = new ArrayList<>();
      for (String log : logs) {
        for (int i = first; i < first + inFlight; i++) {
          calls.add(append.call(log, i));
        }
      }
      calls.forEach(CompletableFuture::join);
    }
  }

  private void checkEachLog(String use, long before, long limitPerLog) {
    check(use + " of " + logs.size() + " logs", before, logs.size() * limitPerLog);
  }

  /** Waits for the limit, because the node may still be writing a checkpoint. */
  private static void check(String use, long before, long limit) {
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> assertThat(liveBytes() - before).as(use).isLessThanOrEqualTo(limit));
    System.out.printf("heap for %s: %d of %d bytes%n", use, liveBytes() - before, limit);
  }

  static long liveBytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getCollectionUsage() != null)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}
