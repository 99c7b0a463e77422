package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.rocksdb.files.DirectoryLock;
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
  void shouldRetakeTheLockBeforeAWrite() throws IOException {
    try (RocksDbStorage storage = RocksDbStorage.at(temp)) {
      storage.open("c", CrashImage.NODE);
      TestLog log = new TestLog(storage, "orders");
      readLockFiles();

      log.appendAndWait(1, 1, 1);

      assertThat(canAnotherProcessLock()).isFalse();
      log.appendAndWait(2, 2, 1);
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
}
