package io.raftlog.rocksdb.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GradualDeletionTest {
  @Test
  void shouldKeepTheContentUntilTheLastLinkIsDeleted(@TempDir Path folder) throws IOException {
    Path file = Files.write(folder.resolve("file"), new byte[10_000]);
    Path link = Files.createLink(folder.resolve("link"), file);

    GradualDeletion.delete(file, 1_000);
    assertThat(link).hasSize(10_000);
    GradualDeletion.delete(link, 1_000);
    GradualDeletion.delete(link, 1_000);

    assertThat(folder).isEmptyDirectory();
  }
}
