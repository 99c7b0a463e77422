package io.raftlog.internal.backup.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.BackupOptions;
import io.raftlog.LogOptions;
import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.format.entry.GoldenBytes;
import io.raftlog.internal.replica.log.Checkpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderGoldenTest {
  private static final String WHEN_CHANGED = "Backup folders could not be restored any more.";
  private static final String FORMATION = "00000000-0000-0001-0000-000000000002";
  private static final String CHAIN = "orders_" + FORMATION + "_3";
  private static final String CHECKPOINT = "000000000000000-000000000000000-4-1f.checkpoint";
  private static final String PART = "000000000000001-000000000000002-4-2e.part";
  private static final String POINT = "points/000000000007-500000/000000000007-1800000000900-n-1";

  @TempDir private Path root;

  private static Point point(Point.File file) {
    LogTemplate options = LogTemplate.ofBackup(LogOptions.builder().maxProducers(500).build());
    return new Point(
        file,
        "shop",
        FORMATION,
        2,
        "000000000006-1799999970000-n2",
        1_800_000_000_100L,
        400_000_000,
        List.of(
            new Point.Log(
                "old",
                FORMATION,
                "old_" + FORMATION + "_2",
                false,
                null,
                CHECKPOINT,
                1,
                2,
                3,
                4,
                5,
                6),
            new Point.Log("orders", FORMATION, CHAIN, true, options, CHECKPOINT, 1, 1, 2, 1, 2, 2)),
        List.of("log audit is left out"));
  }

  private Path put(String name, byte[] bytes) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.write(root.resolve(name), bytes);
  }

  private static void assertGolden(String name, Path file) throws IOException {
    GoldenBytes.assertGolden("backup/folder-" + name, Files.readAllBytes(file), WHEN_CHANGED);
  }

  @Test
  void shouldWriteTheGoldenFiles() throws IOException {
    BackupFolder folder = new BackupFolder(root);
    Chain chain = folder.chain(CHAIN);
    FolderFiles.createDirectory(chain.path());

    chain.addCheckpoint(Checkpoint.empty().encode(), 0, 4);
    chain.addPart(1, 2, 4, index -> List.of(FakeCluster.entry(index, 1)));
    point(folder.newPoint(null, 7, 1_800_000_000_900L, "n-1")).write();

    assertGolden("checkpoint", chain.checkpoints().get(0).path());
    assertGolden("part", chain.parts().get(0).path());
    assertGolden("point", root.resolve(POINT));
  }

  @Test
  void shouldFindAndReadTheGoldenFiles() throws IOException {
    put("logs/" + CHAIN + "/" + CHECKPOINT, GoldenBytes.read("backup/folder-checkpoint"));
    put("logs/" + CHAIN + "/" + PART, GoldenBytes.read("backup/folder-part"));
    Path file = put(POINT, GoldenBytes.read("backup/folder-point"));
    put(POINT + "+1800000030000+n2", new byte[0]);
    BackupFolder folder = new BackupFolder(root);

    assertThat(folder.newest())
        .contains(point(new Point.File(file, 7, 1_800_000_000_900L, 1_800_000_030_000L, "n2")));
    Chain chain = folder.chains().get(0);
    assertThat(chain.checkpoint(CHECKPOINT).appliedIndex()).isZero();
    try (Chain.Reader reader = chain.reader()) {
      assertThat(reader.read(2).record(1).text()).isEqualTo("record 2");
    }
  }

  @Test
  void shouldWriteAndReadTheGoldenAnnouncement() throws IOException {
    BackupFolder folder = new BackupFolder(root);
    Point point = point(folder.newPoint(null, 7, 1_800_000_000_900L, "n-1"));
    BackupOptions options =
        BackupOptions.DEFAULT
            .withInterval(Duration.ofSeconds(5))
            .withKeep(Duration.ofDays(40))
            .withKeepRecords("audit", Duration.ofDays(400));

    new Announcements(folder, point).announce("n-1", options);

    try (Stream<Path> files = Files.list(root.resolve("options"))) {
      Path file = files.findAny().orElseThrow();
      assertThat(file.getFileName().toString()).matches("4-[0-9a-f]{16}-n-1");
      assertGolden("options", file);
      Files.delete(file);
    }
    put("options/4-00000000000000ff-n-1", GoldenBytes.read("backup/folder-options"));
    Announcements read = new Announcements(folder, point);
    assertThat(read.interval("n-1")).contains(options.interval());
    assertThat(read.longest(BackupOptions.DEFAULT).keep()).isEqualTo(options.keep());
    assertThat(read.longest(BackupOptions.DEFAULT).keepRecords()).isEqualTo(options.keepRecords());
  }

  @Test
  void shouldFindTheGoldenMarker() throws IOException {
    put("running/1800000000900-n-1", new byte[0]);

    assertThat(RunMarker.newestMillis(new BackupFolder(root), "n2")).isEqualTo(1_800_000_000_900L);
  }

  @Test
  void shouldReturnNoEntryOfAPartWithAChangedByte() throws IOException {
    for (int i = 0; i < GoldenBytes.read("backup/folder-part").length; i++) {
      byte[] bytes = GoldenBytes.read("backup/folder-part");
      bytes[i] ^= 1;
      put("logs/" + CHAIN + "/" + PART, bytes);
      try (Chain.Reader reader = new BackupFolder(root).chain(CHAIN).reader()) {
        assertThatThrownBy(() -> reader.read(1))
            .isInstanceOf(FolderFiles.CorruptException.class)
            .hasMessageContaining(PART);
      }
    }
  }
}
