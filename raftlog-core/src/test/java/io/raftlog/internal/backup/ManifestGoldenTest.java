package io.raftlog.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.ClusterBackup;
import io.raftlog.LogOptions;
import io.raftlog.Retention;
import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.cluster.catalog.SampleCatalog;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.format.entry.MalformedEntryException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pins the byte format of the manifest and the file names in a cluster backup. */
class ManifestGoldenTest {
  private static final String GOLDEN = "backup/manifest";

  /** The checksum of the golden file {@code backup/machine}. */
  private static final String CHECKSUM =
      "45e03904e8fe444fc76d792ef0a3210ad3eda923e7d8efc8c7c2003c7e573363";

  private static final LogOptions OPTIONS =
      LogOptions.builder().retention(Retention.ofAge(Duration.ofDays(7))).maxProducers(500).build();
  private static final Manifest MANIFEST =
      new Manifest(
          "shop",
          List.of(
              new Manifest.Log(
                  "journal",
                  CHECKSUM,
                  true,
                  SampleCatalog.asLastRelease(LogTemplate.ofBackup(OPTIONS))),
              new Manifest.Log("orders", CHECKSUM, false, null)),
          List.of("log audit is left out"));

  @Test
  void shouldWriteAndReadTheGoldenManifest() {
    GoldenBytes.assertGolden(GOLDEN, MANIFEST.encode(), "Backups could not be restored any more.");
    assertThat(Manifest.decode(GoldenBytes.read(GOLDEN))).isEqualTo(MANIFEST);
  }

  @Test
  void shouldRejectEveryChangedByte() {
    for (int i = 0; i < MANIFEST.encode().length; i++) {
      byte[] bytes = MANIFEST.encode();
      bytes[i] ^= 1;
      assertThatThrownBy(() -> Manifest.decode(bytes)).isInstanceOf(MalformedEntryException.class);
    }
  }

  @Test
  void shouldFindTheFilesByTheirNames(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("backup");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      zip.putNextEntry(new ZipEntry("journal.backup"));
      zip.write(GoldenBytes.read("backup/machine"));
      zip.putNextEntry(new ZipEntry("manifest"));
      zip.write(new Manifest("shop", MANIFEST.logs().subList(0, 1), List.of()).encode());
    }

    ClusterBackup.Log log = ClusterBackup.verify(file).logs().get(0);

    assertThat(log.contents().endOffset()).isEqualTo(14);
    assertThat(log.options().orElseThrow())
        .usingRecursiveComparison()
        .ignoringFields("values.setOptions") // Only the values are stored.
        .isEqualTo(OPTIONS);
  }
}
