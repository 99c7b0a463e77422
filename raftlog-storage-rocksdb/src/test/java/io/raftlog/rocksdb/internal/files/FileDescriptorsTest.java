package io.raftlog.rocksdb.internal.files;

import static io.raftlog.rocksdb.TestLog.entries;
import static io.raftlog.rocksdb.TestLog.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlog.rocksdb.CrashImage;
import io.raftlog.rocksdb.OpenFiles;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.rocksdb.TestLog;
import io.raftlog.rocksdb.TestProcess;
import io.raftlog.spi.StorageException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests that the storage survives a temporary shortage of file descriptors. */
@Timeout(120)
class FileDescriptorsTest {
  private static final List<String> FEW_FILES =
      List.of("sh", "-c", "ulimit -n 200 && exec \"$@\"", "sh");

  @TempDir Path temp;

  /**
   * A child process that exhausts its file descriptors, and releases them once the storage is
   * waiting for a descriptor.
   */
  static final class Hoarder {
    private static final byte[] LARGE = new byte[300_000];

    private final List<InputStream> hoard = new ArrayList<>();

    private Hoarder() {}

    public static void main(String[] args) throws Exception {
      Path directory = Path.of(args[0]);
      loadClasses(FileDescriptors.class);
      loadClasses(StorageException.class);
      loadClasses(Hoarder.class);
      await(() -> true);
      // The first error makes the C library load its translations, which needs a descriptor.
      assertThatIOException().isThrownBy(() -> Files.readString(directory));
      Hoarder hoarder = new Hoarder();
      hoarder.hoard(directory);
      hoarder.release();
      try (RocksDbStorage node =
          RocksDbStorage.builder(directory.resolve("a")).logFileBytes(1 << 20).build()) {
        node.open("c", CrashImage.NODE);
        TestLog log = new TestLog(node, "orders");
        log.appendAndWait(List.of(entry(1, 1, LARGE)));
        Path wal = directory.resolve("a/wal");
        int writerFiles = OpenFiles.below(wal).size();
        log.read(1);
        awaitIdleFilesClosed(wal, writerFiles);
        hoarder.readOne(directory, log);
        awaitIdleFilesClosed(wal, writerFiles);
        hoarder.writeFiles(directory, log);
      }
      try (RocksDbStorage node = RocksDbStorage.at(directory.resolve("b"))) {
        node.open("c", CrashImage.NODE);
        hoarder.writeTables(directory, new TestLog(node, "orders"));
      }
      System.out.println("passed");
    }

    /**
     * Preloads all classes from the class path directory that contains the given class, because
     * loading them later would need a file descriptor. Classes in an open jar need no descriptor.
     */
    private static void loadClasses(Class<?> one) throws Exception {
      Path root = Path.of(one.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (Files.isDirectory(root)) {
        try (Stream<Path> files = Files.walk(root)) {
          for (Path file : files.filter(f -> f.toString().endsWith(".class")).toList()) {
            String name = root.relativize(file).toString().replace('/', '.').replace(".class", "");
            Class.forName(name, false, one.getClassLoader());
          }
        }
      }
    }

    /** A read leaves its file open for a while, and the next read would need no descriptor. */
    private static void awaitIdleFilesClosed(Path wal, int writerFiles) {
      Awaitility.await().until(() -> OpenFiles.below(wal).size() <= writerFiles);
    }

    private void hoard(Path directory) throws IOException {
      Path file = Files.write(directory.resolve("hoard"), new byte[1]);
      try {
        while (true) {
          hoard.add(Files.newInputStream(file));
        }
      } catch (FileSystemException e) {
        assertThat(FileDescriptors.mayBeShortage(e)).isTrue();
      }
    }

    private void release() throws IOException {
      for (InputStream file : hoard) {
        file.close();
      }
      hoard.clear();
    }

    private void readOne(Path directory, TestLog log) throws IOException {
      hoard(directory);
      CompletableFuture<Integer> read = new CompletableFuture<>();
      Thread reader = new Thread(() -> read.complete(log.storage.read(1, 1).get(0).remaining()));
      reader.start();
      await(() -> isWaiting(reader));
      assertThat(read).isNotDone();

      release();

      assertThat(read.join()).isEqualTo(LARGE.length);
    }

    private void writeFiles(Path directory, TestLog log) throws IOException {
      hoard(directory);
      long last = 1;
      while (!isWaiting(writer())) {
        last++;
        log.appendAndWaitOr(List.of(entry(last, 1, LARGE)), () -> isWaiting(writer()));
      }

      release();

      log.awaitAll();
      assertThat(log.read(1)).hasSize((int) last);
    }

    /**
     * Appends until a background flush of RocksDB fails for lack of descriptors, and checks that
     * the unflushed entries are not lost.
     */
    private void writeTables(Path directory, TestLog log) throws IOException {
      hoard(directory);
      long next = 1;
      while (!isWaiting(writer())) {
        log.appendAndWaitOr(entries(next, next + 4999, 1), () -> isWaiting(writer()));
        next += 5000;
      }

      release();

      log.awaitAll();
      log.appendAndWait(next, next, 2);
      assertThat(log.read(1)).hasSize((int) next);
      assertThat(log.storage.indexOf(next - 2)).isEqualTo(next - 1);
    }

    private static Thread writer() {
      return Thread.getAllStackTraces().keySet().stream()
          .filter(thread -> thread.getName().equals("raftlog-n1-storage-writer"))
          .findAny()
          .orElseThrow();
    }

    private static boolean isWaiting(Thread thread) {
      return Arrays.stream(thread.getStackTrace())
          .anyMatch(frame -> frame.getClassName().equals(FileDescriptors.Retry.class.getName()));
    }

    private static void await(BooleanSupplier condition) {
      Awaitility.await().until(condition::getAsBoolean);
    }
  }

  @Test
  @Tag("long")
  @EnabledOnOs(OS.LINUX)
  void shouldWaitForADescriptorAndContinue() throws IOException {
    try (TestProcess process = new TestProcess(FEW_FILES, Hoarder.class, temp)) {
      assertThat(process.out.readLine()).isEqualTo("passed");
    }
  }

  @Test
  void shouldRetryOnlyAFailedOpen() {
    FileDescriptors descriptors = new FileDescriptors("n1");
    FileDescriptors.Retry retry = descriptors.retry("write");
    IOException shortage = new FileNotFoundException("f (Zu viele offene Dateien)");

    assertThat(retry.awaitAfter(new IOException("Input/output error"))).isFalse();
    assertThat(retry.awaitAfter(new NoSuchFileException("f"))).isFalse();
    assertThat(retry.awaitAfter(StorageException.corrupted("f is missing", shortage))).isFalse();
    assertThat(retry.awaitAfter(rocksError("While fsync: f: Ausgabefehler"))).isFalse();
    assertThat(retry.awaitAfter(rocksError("While open a file for appending: f: Zu viele")))
        .isTrue();
    assertThat(retry.awaitAfter(new IllegalStateException(shortage))).isTrue();

    descriptors.close();
    assertThat(retry.awaitAfter(shortage)).isFalse();
  }

  private static RocksDBException rocksError(String message) {
    return new RocksDBException(
        message, new Status(Status.Code.IOError, Status.SubCode.None, message));
  }

  @Test
  void shouldStopRetryingAFailedOpenWhileDescriptorsAreAvailable() {
    FileDescriptors.Retry retry = new FileDescriptors("n1").retry("write");
    IOException readOnly = new FileSystemException("f", null, "Read-only file system");

    for (int i = 0; i < FileDescriptors.MAX_UNEXPLAINED_FAILURES; i++) {
      assertThat(retry.awaitAfter(readOnly)).isTrue();
    }

    assertThat(retry.awaitAfter(readOnly)).isFalse();
  }
}
