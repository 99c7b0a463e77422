package io.raftlog.rocksdb.internal.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.rocksdb.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the files that stay open between reads. Each file contains the same entry. */
@EnabledOnOs(OS.LINUX)
class IdleFilesTest {
  private static final byte[] ENTRY = {1, 2, 3};

  @TempDir Path temp;
  private WalDirectory directory;

  @BeforeEach
  void readOneFile() throws IOException {
    directory = new WalDirectory(temp).held();
    Files.write(directory.file(1), ENTRY);
    assertReadable(1);
    assertThat(OpenFiles.below(temp)).hasSize(1);
  }

  @AfterEach
  void close() {
    directory.stopKeepingFiles();
  }

  private void assertReadable(long file) {
    try (EntryReader reader = new EntryReader("log orders", directory)) {
      assertThat(reader.read(List.of(EntryLocation.of(file, 0, ByteBuffer.wrap(ENTRY)))))
          .containsExactly(ByteBuffer.wrap(ENTRY));
    }
  }

  @Test
  void shouldLimitTheOpenFiles() throws IOException {
    for (int file = 2; file < 2 * WalDirectory.MAX_IDLE_FILES; file++) {
      Files.write(directory.file(file), ENTRY);
      assertReadable(file);
    }

    assertThat(OpenFiles.below(temp)).hasSize(WalDirectory.MAX_IDLE_FILES);
  }

  @Test
  void shouldCloseAFileThatItDeletes() throws IOException {
    directory.delete(1, 1 << 20);

    assertThat(OpenFiles.below(temp)).isEmpty();
    assertThatThrownBy(() -> assertReadable(1)).hasMessageContaining("is missing");
  }

  @Test
  void shouldNoticeAMissingFileOnceIdleFilesAreClosed() throws IOException {
    Files.delete(directory.file(1));

    directory.closeIdleFiles();

    assertThatThrownBy(() -> assertReadable(1)).hasMessageContaining("is missing");
  }

  @Test
  void shouldReadTheReplacementOfACorruptFile() throws IOException {
    Files.write(directory.file(1), new byte[ENTRY.length]);
    Files.delete(directory.file(1));
    Files.write(directory.file(1), ENTRY);

    assertReadable(1);
  }
}
