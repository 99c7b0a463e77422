package io.raftlog.rocksdb.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlog.DiskSpace.Level;
import io.raftlog.rocksdb.CrashImage;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.rocksdb.TestLog;
import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the thresholds at which a disk counts as low, full or exhausted. Sizes are in MiB. */
class DiskGaugeTest {
  private static final class Disk extends File {
    private static final long serialVersionUID = 1;
    long free;
    long total;

    Disk() {
      super("disk");
    }

    @Override
    public long getUsableSpace() {
      return free << 20;
    }

    @Override
    public long getTotalSpace() {
      return total << 20;
    }
  }

  private final Disk disk = new Disk();
  private final DiskGauge gauge =
      new DiskGauge("n1", new StorageSettings(disk.toPath(), false, 64 << 20, 1 << 20, 256), disk);

  private Level levelAt(long free) {
    disk.free = free;
    gauge.measure();
    return gauge.space().orElseThrow().level();
  }

  @ParameterizedTest
  @CsvSource({"256,96,64,8", "2048,384,256,64", "20480,2048,1024,64", "1048576,20480,2048,64"})
  void shouldScaleTheDefaultThresholdsWithTheDiskSize(
      long total, long warning, long reserve, long file) {
    disk.total = total;

    assertThat(levelAt(warning)).isEqualTo(Level.OK);
    assertThat(levelAt(warning - 1)).isEqualTo(Level.LOW);
    assertThat(levelAt(reserve)).isEqualTo(Level.LOW);
    assertThat(levelAt(reserve - 1)).isEqualTo(Level.FULL);
    assertThat(levelAt(reserve / 2)).isEqualTo(Level.FULL);
    assertThat(levelAt(reserve / 2 - 1)).isEqualTo(Level.EXHAUSTED);
    assertThat(gauge.fileBytes()).isEqualTo(file << 20);
  }

  @Test
  void shouldClearADiskLevelOnlyAnEighthAboveItsThreshold() {
    disk.total = 256;

    assertThat(levelAt(63)).isEqualTo(Level.FULL);
    assertThat(levelAt(71)).isEqualTo(Level.FULL);
    assertThat(levelAt(72)).isEqualTo(Level.LOW);
  }

  @Test
  void shouldReportNothingForAFileSystemWithoutASize() {
    assertThat(gauge.space()).isEmpty();
  }

  @Test
  void shouldUseTheBuildersThresholdsAndStillWrite(@TempDir Path temp) {
    RocksDbStorage.Builder builder = RocksDbStorage.builder(temp).diskWarningBytes(Long.MAX_VALUE);

    assertThat(levelOf(builder.diskReserveBytes(0), "a")).isEqualTo(Level.LOW);
    assertThat(levelOf(builder.diskReserveBytes(Long.MAX_VALUE), "b")).isEqualTo(Level.EXHAUSTED);
    assertThatIllegalArgumentException().isThrownBy(() -> builder.diskReserveBytes(-1));
  }

  private static Level levelOf(RocksDbStorage.Builder builder, String logId) {
    try (RocksDbStorage node = builder.build()) {
      node.open("c", CrashImage.NODE);
      TestLog log = new TestLog(node, logId);
      log.appendAndWait(1, 1, 1);
      return log.storage.space().orElseThrow().level();
    }
  }
}
