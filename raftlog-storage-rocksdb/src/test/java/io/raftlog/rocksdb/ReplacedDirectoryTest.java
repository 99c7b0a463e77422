package io.raftlog.rocksdb;

import static io.raftlog.rocksdb.TestLog.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an open storage whose directory is deleted, moved, or recreated by another storage. */
@Timeout(120)
class ReplacedDirectoryTest {
  private static final byte[] LARGE = new byte[100_000];

  @TempDir Path temp;

  private RocksDbStorage open() {
    RocksDbStorage storage =
        RocksDbStorage.builder(temp.resolve("n1")).logFileBytes(1 << 20).build();
    storage.open("c", CrashImage.NODE);
    return storage;
  }

  private static void append(TestLog log, int count) {
    for (int i = 0; i < count; i++) {
      long index = log.nextIndex();
      log.appendAndWait(List.of(entry(index, 1, LARGE)));
    }
  }

  private static Throwable appendUntilItFails(TestLog log) {
    Awaitility.await()
        .until(
            () -> {
              log.appendAndWaitOr(
                  List.of(entry(log.nextIndex(), 1)), () -> !log.listener.failures.isEmpty());
              return !log.listener.failures.isEmpty();
            });
    return log.listener.failures.get(0).cause();
  }

  @Test
  void shouldStopWhenTheDirectoryWasDeleted() throws IOException {
    try (RocksDbStorage storage = open()) {
      TestLog log = new TestLog(storage, "orders");
      append(log, 1);
      DurableFiles.deleteRecursively(temp.resolve("n1"));

      assertThat(appendUntilItFails(log))
          .isInstanceOf(StorageException.class)
          .hasMessageContainingAll(temp.resolve("n1").toString(), "was deleted");
    }
    assertThat(temp.resolve("n1")).doesNotExist();
  }

  @Test
  void shouldStopWhenTheDirectoryWasMoved() throws IOException {
    try (RocksDbStorage storage = open()) {
      TestLog log = new TestLog(storage, "orders");
      Files.move(temp.resolve("n1"), temp.resolve("moved"));

      assertThat(appendUntilItFails(log)).hasMessageContaining("moved");
    }
    Files.move(temp.resolve("moved"), temp.resolve("n1"));
    open().close();
  }

  /**
   * The old storage keeps writing and trimming, but must not modify or delete the new storage's
   * files at the same path.
   */
  @Test
  void shouldTouchNothingInADirectoryThatWasRecreated() throws IOException {
    try (RocksDbStorage successor = replaceUnderAnOpenStorage()) {
      append(new TestLog(successor, "orders"), 30);
    }
    try (RocksDbStorage again = open()) {
      for (String log : List.of("audit", "orders")) {
        assertThat(new TestLog(again, log).read(1)).hasSize(30);
      }
    }
  }

  private RocksDbStorage replaceUnderAnOpenStorage() throws IOException {
    try (RocksDbStorage old = open()) {
      TestLog log = new TestLog(old, "orders");
      append(log, 30);
      DurableFiles.deleteRecursively(temp.resolve("n1"));
      RocksDbStorage successor = open();
      append(new TestLog(successor, "audit"), 30);
      List<Path> files = files();

      log.write(null, 0, List.of(), null, 30);
      appendUntilItFails(log);

      assertThat(files()).containsAll(files);
      return successor;
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(temp.resolve("n1/wal"))) {
      return files.toList();
    }
  }

  /**
   * The emoji matters because JNI's modified UTF-8 differs from standard UTF-8 for characters
   * beyond U+FFFF.
   */
  @Test
  void shouldOpenADirectoryWithAnyNameThatJavaCanWrite() {
    for (String name : List.of("größe", "日志", "logs \uD83D\uDE80")) {
      Path directory = temp.resolve(name);
      for (int start = 0; start < 2; start++) {
        try (RocksDbStorage storage = RocksDbStorage.at(directory)) {
          storage.open("c", CrashImage.NODE);
          TestLog log = new TestLog(storage, "orders");
          append(log, 3);
          assertThat(log.read(1)).hasSize(3 + 3 * start);
        }
      }
      assertThat(directory.resolve("rocksdb/CURRENT")).exists();
    }
  }
}
