package io.raftlog.rocksdb.internal.files;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.NodeId;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the behavior that the storage needs on Windows. The tests run on any operating system. */
class PortabilityTest {
  @TempDir Path temp;

  @Test
  void shouldOpenADirectoryWhoseNameContainsRegexMetacharacters() {
    Path directory = temp.resolve("a [b ($1\\proc");

    assertThat(open(directory)).isEqualTo(open(directory));
    assertThat(HeldDirectory.readable("in /proc/self/fd/7/../wal", directory))
        .isEqualTo("in " + directory + "/wal");
  }

  private static UUID open(Path directory) {
    try (RocksDbStorage storage = RocksDbStorage.at(directory)) {
      return storage.open("c", new NodeId("a"));
    }
  }

  @Test
  void shouldKeepThePidReadableAndLockOutEarlierBuilds() throws IOException {
    DirectoryLock lock = DirectoryLock.acquire(temp);
    try (lock;
        FileChannel file = FileChannel.open(temp.resolve("lock"), WRITE)) {
      try (FileLock pid = file.tryLock(0, file.size() + 1, false)) {
        assertThat(pid).isNotNull();
      }
      assertThatThrownBy(file::tryLock).isInstanceOf(OverlappingFileLockException.class);
    }
  }

  @Test
  void shouldReachADirectoryByItsPathWhereThereAreNoInodes() throws IOException {
    try (FileSystem files = withoutInodes();
        HeldDirectory held = HeldDirectory.open(files.getPath("/"))) {
      assertThat(held.path().toString()).isEqualTo("/");
    }
  }

  @Test
  void shouldRecogniseARenamedFileThatInheritsACreationTime() throws IOException {
    try (FileSystem files = withoutInodes()) {
      Path file = Files.createFile(files.getPath("identity.new"));
      FileFingerprint.prepare(file);
      Files.setAttribute(file, "creationTime", FileTime.fromMillis(9_000_000));

      FileFingerprint original = FileFingerprint.beforeRename(file);

      assertThat(original.matches(new FileFingerprint(0, 5_000_000))).isTrue();
    }
  }

  /** Returns a zip file system, which lacks Unix file attributes just as Windows does. */
  private FileSystem withoutInodes() throws IOException {
    return FileSystems.newFileSystem(temp.resolve("files.zip"), Map.of("create", "true"));
  }
}
