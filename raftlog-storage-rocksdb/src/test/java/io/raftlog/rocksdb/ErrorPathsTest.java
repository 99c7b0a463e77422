package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlog.NodeStartException;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.rocksdb.internal.files.UserPaths;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the storage's exceptions and their causes name the user's paths. */
class ErrorPathsTest {
  @TempDir Path directory;

  @Test
  void shouldNameTheUsersPathWhenTheDatabaseCannotBeOpened() throws IOException {
    open().close();
    Files.delete(directory.resolve("rocksdb/LOCK"));
    Files.createDirectory(directory.resolve("rocksdb/LOCK"));

    Throwable thrown = catchThrowable(() -> open().close());

    assertThat(thrown).isInstanceOf(NodeStartException.class);
    assertNames(thrown, "rocksdb/LOCK");
  }

  @Test
  void shouldNameTheUsersPathWhenAReadOrARepairFails() throws IOException {
    try (RocksDbStorage storage = open()) {
      TestLog log = new TestLog(storage, "orders");
      log.appendAndWait(1, 1, 1);
      List<ByteBuffer> entries = List.of(TestLog.entry(1, 1).bytes());
      DurableFiles.deleteRecursively(directory.resolve("wal"));

      Throwable thrown = catchThrowable(() -> log.read(1));

      assertThat(thrown)
          .isInstanceOfSatisfying(
              StorageException.class, e -> assertThat(e.isCorruption()).isTrue());
      assertNames(thrown, "wal/000001.wal");
      assertNames(catchThrowable(() -> log.storage.repair(1, entries)), "wal");
    }
  }

  @Test
  void shouldNameTheUsersPathToAListener() throws IOException {
    try (RocksDbStorage storage = open()) {
      TestLog log = new TestLog(storage, "orders");
      DurableFiles.deleteRecursively(directory.resolve("wal"));

      // The third entry needs a new file at the latest.
      for (int index = 1; index <= 3 && log.listener.failures.isEmpty(); index++) {
        log.appendAndWaitOr(
            List.of(TestLog.entry(index, 1, new byte[700_000])),
            () -> !log.listener.failures.isEmpty());
      }

      assertNames(log.listener.failures.get(0).cause(), "wal/000002.wal");
    }
  }

  @Test
  void shouldNameTheUsersPathWhenAKeyIndexCannotBeOpened() throws IOException {
    try (RocksDbStorage storage = open()) {
      Files.createFile(directory.resolve("keys"));

      assertNames(catchThrowable(() -> storage.openKeyIndex("orders", new UUID(1, 1))), "keys");
    }
  }

  @Test
  void shouldTranslateForeignAndSuppressedExceptionsAndKeepTheirStackTraces() {
    RuntimeException original = new UncheckedIOException(new IOException("no path"));
    original.addSuppressed(new NoSuchFileException("/proc/self/fd/7/../wal"));

    RuntimeException copy = new UserPaths(directory).unchecked(original);

    assertNames(copy, "wal");
    assertThat(copy.getStackTrace()).isEqualTo(original.getStackTrace());
    assertThat(copy.getCause()).isSameAs(original.getCause());
    assertThat(copy.getSuppressed()[0]).hasMessageContaining("NoSuchFileException");
  }

  private RocksDbStorage open() {
    RocksDbStorage storage = RocksDbStorage.builder(directory).logFileBytes(1 << 20).build();
    storage.open("c", CrashImage.NODE);
    return storage;
  }

  private void assertNames(Throwable thrown, String file) {
    StringWriter trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace));
    assertThat(trace.toString())
        .contains(directory.resolve(file).toString())
        .doesNotContain("/proc/");
  }
}
