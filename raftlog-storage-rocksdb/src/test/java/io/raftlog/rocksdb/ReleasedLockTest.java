package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.rocksdb.internal.files.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests an application that reads the lock files, which releases its process's lock. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class ReleasedLockTest {
  @TempDir Path temp;

  private void readLockFiles() throws IOException {
    assertThat(Files.readString(temp.resolve("lock"))).isNotEmpty();
    assertThat(Files.readString(temp.resolve("lock-in-process"))).isEmpty();
  }

  private boolean canAnotherProcessLock() throws IOException {
    try (TestProcess other = new TestProcess(LockHolder.class, temp)) {
      return "locked".equals(other.out.readLine());
    }
  }

  @Test
  void shouldRetakeTheLockWithin100MillisecondsOfWriting() throws IOException {
    try (RocksDbStorage storage = RocksDbStorage.at(temp)) {
      storage.open("c", CrashImage.NODE);
      TestLog log = new TestLog(storage, "orders");
      readLockFiles();

      long dueNanos = System.nanoTime() + 100_000_000;
      int index = 1;
      for (; System.nanoTime() - dueNanos < 0; index++) {
        log.appendAndWait(index, index, 1);
      }
      log.appendAndWait(index, index, 1);

      assertThat(canAnotherProcessLock()).isFalse();
      log.appendAndWait(index + 1, index + 1, 1);
    }
  }

  @Test
  void shouldFailWhileAnotherProcessHasTheLock() throws IOException {
    try (DirectoryLock lock = DirectoryLock.acquire(temp)) {
      readLockFiles();
      try (TestProcess other = new TestProcess(LockHolder.class, temp)) {
        assertThat(other.out.readLine()).isEqualTo("locked");

        assertThatThrownBy(lock::check).hasMessageContainingAll(temp.toString(), "another process");
      }
    }
  }

  @Test
  void shouldFailIfAnotherProcessHadTheLockMeanwhile() throws IOException {
    try (DirectoryLock lock = DirectoryLock.acquire(temp)) {
      readLockFiles();
      assertThat(canAnotherProcessLock()).isTrue();

      assertThatThrownBy(lock::check).hasMessageContaining("another process");
    }
  }

  @Test
  void shouldCheckTheLockWhileIdle() throws IOException {
    try (RocksDbStorage storage = RocksDbStorage.at(temp)) {
      storage.open("c", CrashImage.NODE);

      Files.writeString(temp.resolve("lock"), "4711");

      await().until(() -> storage.permanentFailure().isPresent());
      assertThat(storage.permanentFailure().orElseThrow()).contains("another process");
    }
  }

  @Test
  void shouldReadTheContentBeforeEveryWrite() throws IOException {
    try (DirectoryLock lock = DirectoryLock.acquire(temp)) {
      lock.check();
      Files.writeString(temp.resolve("lock"), "4711");

      assertThatThrownBy(lock::checkBeforeWrite).hasMessageContaining("another process");
    }
  }

  @Test
  void shouldFailAfterAnIoErrorOnTheLock() throws IOException {
    DirectoryLock lock = DirectoryLock.acquire(temp);
    lock.close();

    assertThatThrownBy(lock::check).hasMessageContainingAll("lock", "block device");
    assertThatThrownBy(lock::checkBeforeWrite).hasMessageContaining("block device");
  }
}
