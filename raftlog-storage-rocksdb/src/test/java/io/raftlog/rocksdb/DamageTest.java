package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.CorruptedLogException;
import io.raftlog.LogBackup;
import io.raftlog.NodeStartException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryNetwork;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a three-node cluster detects and repairs corrupt or missing files. */
@Timeout(120)
@Tag("slow")
class DamageTest {
  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final int RECORDS = 40;
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir Path directory;
  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<String, RaftLogNode> nodes = new TreeMap<>();

  @BeforeEach
  void fill() {
    IDS.forEach(this::start);
    for (int i = 0; i < RECORDS; i++) {
      log("n1").append("p", i, payload(i)).join();
    }
    IDS.forEach(this::awaitCaughtUp);
  }

  @AfterEach
  void stopAll() {
    nodes.values().forEach(RaftLogNode::close);
  }

  @Test
  void shouldRepairFromTheOnlyIntactCopyAndDetectRemainingCorruption() throws IOException {
    restartAll();
    for (String id : List.of("n1", "n2")) {
      flip(id, 3);
    }
    flip("n1", RECORDS - 1);

    assertThat(log("n1").read(3, 1).join().records().get(0).payloadBytes()).isEqualTo(payload(3));

    await().atMost(SOON).until(() -> find("n1", RECORDS - 1) != null);
    log("n1").append("q", 0, new byte[1]).join();
    stopAll();
    start("n1");
    assertAllRecords("n1");
    assertThat(directory.resolve("n1/damaged")).doesNotExist();
  }

  @Test
  void shouldFetchAFileThatWasDeleted() throws IOException {
    restartAll();
    Files.delete(find("n2", 0).file());

    assertAllRecords("n2");

    assertThat(find("n2", 0)).isNotNull();
  }

  @Test
  void shouldFailACorruptReadButAcceptAppendsAndRepairOnceAnIntactReplicaReturns()
      throws IOException {
    restartAll();
    nodes.get("n3").close();
    flip("n1", 3);
    flip("n2", 3);

    assertThatThrownBy(() -> log("n1").read(3).join())
        .hasCauseInstanceOf(CorruptedLogException.class)
        .hasMessageContaining("--before 4`");
    log("n1").append("q", 0, new byte[1]).join();

    start("n3");
    await().atMost(SOON).until(() -> find("n1", 3) != null);
    assertAllRecords("n1");
  }

  @Test
  void shouldStartAfterAKillEvenIfAnIdleNodesNewestFileIsCorrupted() throws IOException {
    // Simulate the kill by copying the live directory, because a normal close writes a checkpoint.
    log("n1").append("q", 0, payload(RECORDS)).join();
    log("n1").append("q", 1, new byte[1]).join();
    Path image = directory.resolve("image");

    await()
        .atMost(Duration.ofSeconds(20))
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(NodeStartException.class)
        .untilAsserted(
            () -> {
              CrashImage.of(directory.resolve("n1"), image);
              flip("image", RECORDS);
              RaftLogNode.Builder builder = RaftLogNode.builder("n1").cluster("test").log("log");
              IDS.forEach(member -> builder.member(member, member));
              builder
                  .transport(new MemoryNetwork().transport())
                  .storage(RocksDbStorage.builder(image).acceptCopiedDirectory(true).build())
                  .start()
                  .close();
            });
  }

  @Test
  void shouldRepairCorruptionFoundByAnExport() throws IOException {
    restartAll();
    flip("n1", 3);

    LogBackup.export(nodes.get("n1"), "log", directory.resolve("backup"));

    assertThat(LogBackup.verify(directory.resolve("backup")).endOffset()).isEqualTo(RECORDS);
    assertThat(find("n1", 3)).isNotNull();
  }

  @Test
  void shouldSetAsideAnUnopenableDirectoryOnlyOnce() throws IOException {
    nodes.get("n3").close();
    Files.delete(find("n3", 0).file());

    start("n3");

    awaitCaughtUp("n3");
    assertAllRecords("n3");
    assertThat(find("n3/damaged", RECORDS - 1)).isNotNull();
    nodes.get("n3").close();
    Files.delete(directory.resolve("n3/durable"));
    assertThatThrownBy(() -> start("n3")).isInstanceOf(NodeStartException.class);
  }

  @Test
  void shouldNotBootstrapAnEmptyLogWhenAllDirectoriesWereSetAside() throws IOException {
    stopAll();
    for (String id : IDS) {
      Files.delete(directory.resolve(id).resolve("durable"));
    }

    IDS.forEach(this::start);
    restartAll();

    await().during(Duration.ofMillis(1500)).atMost(SOON).until(() -> !log("n1").status().formed());
  }

  private void start(String id) {
    RaftLogNode.Builder builder = RaftLogNode.builder(id).cluster("test");
    IDS.forEach(member -> builder.member(member, member));
    RocksDbStorage storage =
        RocksDbStorage.builder(directory.resolve(id))
            .logFileBytes(1 << 20)
            .replaceIfDamaged(true)
            .build();
    nodes.put(id, builder.transport(network.transport()).storage(storage).log("log").start());
  }

  /** Restarts all nodes to empty their caches, so that later reads go to disk. */
  private void restartAll() {
    stopAll();
    IDS.forEach(this::start);
  }

  private RaftLog log(String id) {
    return nodes.get(id).log("log");
  }

  private void awaitCaughtUp(String id) {
    await()
        .atMost(SOON)
        .until(() -> log(id).status().voting() && log(id).status().endOffset() == RECORDS);
  }

  private void assertAllRecords(String id) {
    for (int i = 0; i < RECORDS; i++) {
      assertThat(log(id).read(i, 1).join().records().get(0).payloadBytes()).isEqualTo(payload(i));
    }
  }

  private static String label(int record) {
    return "<record " + record + ">";
  }

  /**
   * Returns a payload that is half random bytes and half zeros. Compression leaves the random half
   * unchanged, so the label at its start can be found on disk.
   */
  private static byte[] payload(int record) {
    byte[] random = new byte[100_000];
    new SplittableRandom(record).nextBytes(random);
    ByteBuffer.wrap(random).put(label(record).getBytes(StandardCharsets.US_ASCII));
    return Arrays.copyOf(random, 2 * random.length);
  }

  private record Found(Path file, int position) {}

  /** Returns the location of a record's label in the write-ahead log, or null if it is absent. */
  private Found find(String folder, int record) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve(folder).resolve("wal"))) {
      for (Path file : files.filter(name -> name.toString().endsWith(".wal")).toList()) {
        int position = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(label(record));
        if (position >= 0) {
          return new Found(file, position);
        }
      }
    }
    return null;
  }

  private void flip(String id, int record) throws IOException {
    Found found = find(id, record);
    try (RandomAccessFile file = new RandomAccessFile(found.file().toFile(), "rw")) {
      file.seek(found.position());
      file.write('!');
    }
  }
}
