package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.backup.folder.Point;
import io.raftlog.internal.backup.restore.FolderCheck;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ShiftedStorage;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class FolderRestoreTest {
  private static final String TENANT = "tenant";
  private static final String[] THREE = {"a", "b", "c"};

  private final ElasticCluster cluster = new ElasticCluster();

  @TempDir Path folder;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldReturnACreatedLogToATimeAndLetAWipedMemberJoinIt() throws IOException {
    cluster.bootstrap(THREE);
    RaftLog tenant = cluster.create("a", TENANT);
    backUp();
    append(tenant, "one", "two");
    List<LogRecord> good = records(tenant);
    Instant before = moment();
    append(tenant, "bad");
    backUp();
    append(tenant, "not in the folder");
    append(cluster.log("a"), "other log");
    soon(() -> Stream.of(THREE).allMatch(id -> log(id, TENANT).status().endOffset() == 4));

    replace(TENANT, before, false, THREE);
    cluster.stop("c");
    cluster.startEmpty("c", THREE);

    soon(
        () -> cluster.node("c").findLog(TENANT).filter(log -> log.status().caughtUp()).isPresent());
    assertThat(records(log("c", TENANT))).isEqualTo(good);
    assertThat(texts(cluster.log("c"))).containsExactly("other log");
    try (Stream<Path> saved = Files.list(folder.resolve("replaced"))) {
      assertThat(saved).hasSize(3).allMatch(file -> endOffset(file) == 4);
    }
  }

  @Test
  void shouldRestoreADeletedLogOnceItIsCreatedAgain() throws IOException {
    cluster.bootstrap("a");
    append(cluster.create("a", TENANT), "one");
    backUp();
    Instant before = moment();
    backUp();
    get(cluster.node("a").deleteLog(TENANT));
    Instant after = moment();
    backUp();

    assertThatIOException()
        .isThrownBy(() -> replace(TENANT, after, false, "a"))
        .withMessageMatching("log tenant cannot be restored to .* has .* to .*, and point .*");
    cluster.start("a");
    assertThatIllegalStateException()
        .isThrownBy(() -> replace(TENANT, before, false, "a"))
        .withMessageContaining("raftlog logs create tenant");
    cluster.start("a");
    cluster.create("a", TENANT);
    replace(TENANT, before, false, "a");

    assertThat(texts(log("a", TENANT))).containsExactly("one");
  }

  @Test
  void shouldUndoATrimAndARetentionOnEveryReplica() throws IOException {
    cluster.bootstrap(THREE);
    RaftLog log = cluster.log("a");
    append(log, "old", "older trim stays");
    get(log.trimBefore(1));
    backUp();
    Instant before = moment();
    get(log.changeRetention(Retention.ofAge(Duration.ofHours(1)).withMaxBytes(1 << 30)));
    get(log.trimBefore(2));
    append(log, "new");
    get(get(log.subscription("mails")).commit(3));
    backUp();

    replace(LOG, before, true, THREE);
    cluster.stop("c");
    cluster.startEmpty("c", THREE);
    cluster.awaitReady();

    for (String id : THREE) {
      assertThat(texts(cluster.log(id))).containsExactly("older trim stays", "new");
      assertThat(cluster.log(id).retention()).isEqualTo(Retention.FOREVER);
    }
    assertThat(get(cluster.log("b").subscription("mails")).position()).isEqualTo(3);
    // A follower applies the retention of each trim entry that it receives.
    cluster.stop("c");
    try (MemoryStorage storage = cluster.storage("c")) {
      storage.open("test", new NodeId("c"));
      LogStorage stored = new ShiftedStorage(storage.openLog(LOG, new WriteWaiter("none")));
      assertThat(LogEntry.read(stored, stored.storedState().firstIndex(), 1 << 20))
          .filteredOn(entry -> entry.header().kind() == EntryKind.TRIM)
          .isNotEmpty()
          .allMatch(entry -> !entry.trim().hasMaxBytes());
    }
  }

  @Test
  void shouldRefuseToUndoTrimsWhileTheFolderLacksRecords() throws IOException {
    cluster.bootstrap("a");
    backUp();
    Instant before = moment();
    backUp();
    append(cluster.log("a"), "late");

    assertThatIllegalStateException()
        .isThrownBy(() -> replace(LOG, before, true, "a"))
        .withMessageContaining("run `raftlog backup`");

    cluster.start("a");
    assertThat(texts(cluster.log("a"))).containsExactly("late");
  }

  @Test
  void shouldNotStartWithAnEmptyLogAfterAKilledReplacement() throws IOException {
    cluster.bootstrap("a");
    append(cluster.log("a"), "one");
    backUp();
    Instant before = moment();
    backUp();
    cluster.stop("a");
    NodeStorage storage = cluster.storage("a");
    NodeStorage killedAfterDeleting =
        (NodeStorage)
            Proxy.newProxyInstance(
                NodeStorage.class.getClassLoader(),
                new Class<?>[] {NodeStorage.class},
                (proxy, method, arguments) -> {
                  Object result = method.invoke(storage, arguments);
                  if (method.getName().equals("deleteLog")) {
                    throw new IllegalStateException("killed");
                  }
                  return result;
                });
    assertThatIllegalStateException()
        .isThrownBy(
            () -> LogBackup.replace(killedAfterDeleting, "test", "a", folder, LOG, before, false));

    assertThatExceptionOfType(NodeStartException.class)
        .isThrownBy(() -> cluster.start("a"))
        .withMessageContaining("run `raftlog restore --log orders` again");

    MemoryStorage repaired = cluster.storage("a");
    LogBackup.replace(repaired, "test", "a", folder, LOG, before, false);
    cluster.startOn(repaired, "a", "a");
    assertThat(texts(cluster.log("a"))).containsExactly("one");
  }

  @Test
  void shouldRestoreALogThatWasCreatedAfterThePreviousPoint() throws IOException {
    cluster.bootstrap("a");
    backUp();
    RaftLog tenant = cluster.create("a", TENANT);
    append(tenant, "in time");
    Instant time = moment();
    append(tenant, "too late");
    cluster.create("a", "later");
    backUp();

    ClusterBackup restored = ClusterBackup.restore(new MemoryStorage(), "test", "x", folder, time);

    assertThat(restored.logs())
        .extracting(log -> log.contents().logId() + ":" + log.contents().endOffset())
        .containsExactly("orders:0", "tenant:1");
    assertThat(ClusterBackup.verify(folder).logs()).hasSize(3);
    for (Instant outside : List.of(Instant.EPOCH, Instant.now())) {
      assertThatIOException()
          .isThrownBy(
              () -> ClusterBackup.restore(new MemoryStorage(), "test", "x", folder, outside))
          .withMessageContaining("the cluster cannot be restored to " + outside);
    }
  }

  @Test
  void shouldReadEachHistoryOfARestoredLogWithoutItsPoints() throws IOException {
    cluster.bootstrap("a");
    append(cluster.log("a"), "one");
    backUp();
    Instant before = moment();
    append(cluster.log("a"), "dropped");
    backUp();
    replace(LOG, before, false, "a");
    append(cluster.log("a"), "two");
    Instant end = moment();
    String newest = ClusterBackup.addTo(cluster.node("a"), folder).point();
    try (Stream<Path> files = Files.walk(folder.resolve("points"))) {
      List<Path> points = files.filter(Files::isRegularFile).sorted().toList();
      for (Path pruned : points.subList(0, points.size() - 1)) {
        Files.delete(pruned);
      }
    }

    assertThat(read(Instant.EPOCH, before)).containsExactly("one");
    assertThatIOException()
        .isThrownBy(() -> read(before, end))
        .withMessageContaining("only its newest history was read");
    assertThat(read(newest, null, null)).containsExactly("one", "two");
    assertThat(read("000000000001", null, null)).containsExactly("one", "dropped");
    assertThatIOException()
        .isThrownBy(() -> read(before, end.plusSeconds(3_600)))
        .withMessageContaining("records may be missing");
  }

  @Test
  void shouldReportACorruptedNewestPoint() throws IOException {
    cluster.bootstrap("a");
    backUp();
    append(cluster.log("a"), "one");
    Point.File newest;
    do {
      backUp();
      newest = new BackupFolder(folder).newest().orElseThrow().file();
    } while (newest.confirmedMillis() == 0);
    Files.write(newest.path(), new byte[10]);
    String loss = "restore point %s is corrupted".formatted(newest.name());

    assertThat(FolderCheck.of(folder, text -> {}).problems()).anyMatch(text -> text.contains(loss));
    assertThat(ClusterBackup.restore(new MemoryStorage(), "test", "x", folder).omissions())
        .anyMatch(text -> text.contains(loss));
  }

  @Test
  void shouldReadTheTrimmedRecordsOfARestoredLog() throws IOException {
    cluster.bootstrap("a");
    append(cluster.log("a"), "one", "two");
    backUp();
    get(cluster.log("a").trimBefore(2));
    get(cluster.node("a").eraseTrimmed(LOG, 2));
    backUp();
    Instant before = moment();
    backUp();
    replace(LOG, before, false, "a");
    append(cluster.log("a"), "three");
    backUp();

    assertThat(read(null, null)).containsExactly("one", "two", "three");
  }

  private void backUp() throws IOException {
    ClusterBackup.addTo(cluster.node("a"), folder);
  }

  private void replace(String log, Instant at, boolean undoTrims, String... members)
      throws IOException {
    Stream.of(members).forEach(cluster::stop);
    for (String id : members) {
      LogBackup.replace(cluster.storage(id), "test", id, folder, log, at, undoTrims);
    }
    Stream.of(members).forEach(cluster::start);
    cluster.awaitReady();
  }

  private List<String> read(Instant since, Instant until) throws IOException {
    return read(null, since, until);
  }

  private List<String> read(String point, Instant since, Instant until) throws IOException {
    List<String> texts = new ArrayList<>();
    LogBackup.read(folder, LOG, point, since, until, record -> texts.add(record.text()));
    return texts;
  }

  private RaftLog log(String member, String name) {
    return cluster.node(member).log(name);
  }

  private static long endOffset(Path export) {
    try {
      return LogBackup.verify(export).endOffset();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns a time that lies strictly between what happens before and after the call. */
  private static Instant moment() {
    long millis = System.currentTimeMillis() + 1;
    soon(() -> System.currentTimeMillis() > millis);
    return Instant.ofEpochMilli(millis);
  }

  private static void append(RaftLog log, String... texts) {
    for (String text : texts) {
      TestCluster.repeated(() -> log.append(text, 0, Message.ofText(text)));
    }
  }

  private static List<LogRecord> records(RaftLog log) {
    long end = TestCluster.repeated(() -> log.endOffset(Consistency.LINEARIZABLE));
    List<LogRecord> records = new ArrayList<>();
    for (long next = log.status().startOffset(); next < end; ) {
      ReadResult page = get(log.read(next, 100));
      records.addAll(page.records());
      next = page.nextOffset();
    }
    return records;
  }

  private static List<String> texts(RaftLog log) {
    return records(log).stream().map(LogRecord::text).toList();
  }
}
