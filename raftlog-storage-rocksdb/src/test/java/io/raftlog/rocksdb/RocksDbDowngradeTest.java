package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.NodeId;
import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** Tests starts on a directory that a newer RocksDB has opened. */
class RocksDbDowngradeTest {
  @TempDir Path directory;

  @BeforeEach
  void recordANewerVersion() throws IOException {
    start();
    try (DirectoryStream<Path> files = files("OPTIONS-*")) {
      for (Path file : files) {
        Files.writeString(
            file,
            Files.readString(file).replaceAll("rocksdb_version=.*", "rocksdb_version=100.2.0"));
      }
    }
  }

  @Test
  void shouldReportUnreadableTablesAsNewerAtEveryStart() throws IOException {
    makeTablesUnreadable();

    for (int i = 0; i < 4; i++) {
      assertThatThrownBy(this::start)
          .isInstanceOfSatisfying(
              NodeStartException.class, e -> assertThat(e.reason()).isEqualTo(Reason.NEWER_FORMAT))
          .hasMessageContainingAll("100.2.0", RocksDB.rocksdbVersion().toString(), "rocksdbjni");
    }
    assertThat(directory.resolve("rocksdb/WRITTEN-BY-100.2.0")).isEmptyFile();
  }

  @Test
  void shouldReportCorruptionAfterASuccessfulDowngrade() throws IOException {
    start();
    makeTablesUnreadable();

    assertThatThrownBy(this::start)
        .isInstanceOfSatisfying(
            NodeStartException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CORRUPTED));
  }

  private void start() {
    try (RocksDbStorage storage = RocksDbStorage.at(directory)) {
      storage.open("shop", new NodeId("n1"));
    }
  }

  private void makeTablesUnreadable() throws IOException {
    try (DirectoryStream<Path> files = files("*.sst")) {
      for (Path file : files) {
        byte[] bytes = Files.readAllBytes(file);
        bytes[0] = (byte) ~bytes[0];
        Files.write(file, bytes);
      }
    }
  }

  @SuppressWarnings("StreamResourceLeak") // The callers close the stream.
  private DirectoryStream<Path> files(String glob) throws IOException {
    return Files.newDirectoryStream(directory.resolve("rocksdb"), glob);
  }
}
