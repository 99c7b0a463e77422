package io.raftlog.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlog.ClusterBackup;
import io.raftlog.LogBackup;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.port.FeatureLevels;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.memory.MemoryStorage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a corrupt or too new backup is rejected before anything is written to a storage. */
class UnreadableBackupTest {
  private final Map<String, byte[]> files = new TreeMap<>();
  private final MemoryStorage target = new MemoryStorage();
  private Path file;

  @BeforeEach
  void prepare(@TempDir Path folder) throws IOException {
    file = folder.resolve("backup");
    files.put(
        "manifest",
        new Manifest("shop", List.of(export("audit"), export("orders")), List.of()).encode());
    writeArchive();
    assertThat(ClusterBackup.verify(file).logs()).hasSize(2);
  }

  private Manifest.Log export(String name) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (MemoryStorage storage =
        StoppedReplica.open(new StoppedReplica().append(1, name).storage())) {
      LogBackup backup =
          LogExport.ofStored(
              storage.openLog(StoppedReplica.LOG, new WriteWaiter("")), name, BackupTarget.of(out));
      files.put(name + ".backup", out.toByteArray());
      return new Manifest.Log(name, backup.checksum(), false, null);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "manifest, 0, the manifest was not written by raftlog",
    "manifest, 8, the manifest has the unknown format version 3",
    "manifest, 11, the manifest does not end with its checksum",
    "orders.backup, 0, is not an exported log",
    "orders.backup, 8, orders.backup has the unknown format version 3",
    "orders.backup, 11, the file does not end with its checksum"
  })
  void shouldRejectAChangedByte(String name, int position, String problem) throws IOException {
    files.get(name)[position] ^= 2;

    assertRejected(problem);
  }

  @ParameterizedTest
  @CsvSource({
    "manifest, -40, truncated",
    "manifest, 1, checksum",
    "orders.backup, -40, truncated",
    "orders.backup, 1, checksum"
  })
  void shouldRejectAChangedLength(String name, int change, String problem) throws IOException {
    files.put(name, Arrays.copyOf(files.get(name), files.get(name).length + change));

    assertRejected(problem);
  }

  @ParameterizedTest
  @ValueSource(strings = {"manifest", "orders.backup"})
  void shouldRejectAMissingFile(String name) throws IOException {
    files.remove(name);

    assertRejected(name + " is missing");
  }

  @Test
  void shouldRejectSwappedFiles() throws IOException {
    files.put("audit.backup", files.put("orders.backup", files.get("audit.backup")));

    assertRejected("audit.backup is not the file that the manifest lists");
  }

  @Test
  void shouldAskForANewerVersionIfAnExportHasANewerFeatureLevel() throws IOException {
    // The level follows the checksum and the version.
    ByteBuffer newer = Checkpoint.empty().encode().put(5, (byte) (FeatureLevels.OWN + 1));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupWriter writer = new BackupWriter(out);
    writer.writeHeader(new BackupHeader("orders", 0, 0, newer.putInt(0, Checkpoint.crc(newer))));
    writer.writeChecksum();
    Files.write(file, out.toByteArray());

    assertThatIOException()
        .isThrownBy(() -> LogBackup.importInto(target.reopened(), "shop", "n1", file))
        .withMessageEndingWith("run a newer version")
        .withMessageNotContaining("corrupted");
    files.put("orders.backup", out.toByteArray());
    assertRejected("run a newer version");
  }

  private void assertRejected(String problem) throws IOException {
    writeArchive();
    assertThatIOException()
        .isThrownBy(() -> ClusterBackup.verify(file))
        .withMessageContainingAll(file.toString(), problem);
    assertThatIOException()
        .isThrownBy(() -> ClusterBackup.restore(target, "shop", "n1", file))
        .withMessageContaining(problem);
    try (MemoryStorage storage = StoppedReplica.open(target)) {
      assertThat(storage.logIds()).contains(Set.of());
    }
  }

  private void writeArchive() throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (Map.Entry<String, byte[]> entry : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey()));
        zip.write(entry.getValue());
      }
    }
  }
}
