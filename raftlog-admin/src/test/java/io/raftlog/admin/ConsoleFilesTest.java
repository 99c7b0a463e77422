package io.raftlog.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsoleFilesTest {
  @Test
  void shouldListEverySourceFileOfTheConsole() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/main/resources/io/raftlog/admin/console"))) {
      assertThat(files.map(file -> "/" + file.getFileName()).filter(name -> !name.startsWith("/.")))
          .isNotEmpty()
          .isSubsetOf(ConsoleFiles.FILES);
    }
  }

  @Test
  void shouldPackageEveryListedFileAndTheLicenseOfTheTemplateLibrary() {
    assertThat(ConsoleFiles.FILES)
        .contains("/lit-html.js")
        .allMatch(file -> ConsoleFiles.class.getResource("console" + file) != null);
    assertThat(ConsoleFiles.class.getResource("/META-INF/licenses/lit-html.txt")).isNotNull();
  }
}
