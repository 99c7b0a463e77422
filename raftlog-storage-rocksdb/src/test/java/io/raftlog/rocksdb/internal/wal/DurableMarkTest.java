package io.raftlog.rocksdb.internal.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.rocksdb.CrashImage;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DurableMarkTest {
  private static final int SECOND_SLOT = 4096;

  private Path file;

  @BeforeEach
  void format(@TempDir Path folder) throws IOException {
    file = folder.resolve("durable");
    DurableMark.format(file);
  }

  @Test
  void shouldReadTheNewestRecordFromEitherSlot() throws IOException {
    for (int record = 1; record <= 3; record++) {
      advanceTo(record);

      assertThat(stored()).isEqualTo(record);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8, 23, 27})
  void shouldFallBackToTheOlderSlotUnlessBothAreCorrupt(int position) throws IOException {
    advanceTo(8);
    advanceTo(9);

    CrashImage.flip(file, position);
    assertThat(stored()).isEqualTo(8);

    CrashImage.flip(file, SECOND_SLOT + position);
    assertThat(DurableMark.open(file)).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, SECOND_SLOT})
  void shouldFormatBothSlots(int corruptSlot) throws IOException {
    CrashImage.flip(file, corruptSlot);

    assertThat(stored()).isZero();
  }

  private void advanceTo(long record) throws IOException {
    try (DurableMark mark = DurableMark.open(file)) {
      mark.advanceTo(record);
      assertThat(mark.isDirty()).isTrue();
      mark.sync();
      assertThat(mark.isDirty()).isFalse();
    }
  }

  private long stored() throws IOException {
    try (DurableMark mark = DurableMark.openReadOnly(file)) {
      return mark.record();
    }
  }
}
