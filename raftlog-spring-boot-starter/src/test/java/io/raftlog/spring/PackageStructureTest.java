package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PackageStructureTest {
  private static final Path ROOT = Path.of("src/main/java/io/raftlog/spring");

  /** A package may use only the packages before it, which rules out cycles. */
  private static final List<String> LAYERS =
      List.of(
          "internal",
          "internal.tls",
          "internal.properties",
          "internal.node",
          "internal.elections",
          "internal.payloads",
          "internal.observation",
          "internal.template",
          "internal.listeners",
          "internal.transactions");

  private static final Pattern REFERENCE =
      Pattern.compile("io\\.raftlog\\.spring\\.(internal(?:\\.[a-z]+)*)\\.[A-Z]");

  @Test
  void shouldHaveNoCycleAmongInternalPackages() throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve("internal"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String own = ROOT.relativize(file.getParent()).toString().replaceAll("[/\\\\]", ".");
        assertThat(LAYERS).contains(own);
        assertThat(REFERENCE.matcher(Files.readString(file)).results().map(use -> use.group(1)))
            .as("the packages that %s uses", file)
            .isSubsetOf(LAYERS.subList(0, LAYERS.indexOf(own) + 1));
      }
    }
  }

  @Test
  void shouldKeepImplementationClassesOutOfThePublicPackage() throws IOException {
    try (Stream<Path> files = Files.list(ROOT)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        // StarterMeters reads package-private state of the template and the listeners.
        if (!file.endsWith("package-info.java") && !file.endsWith("StarterMeters.java")) {
          assertThat(Files.readString(file)).as(file.toString()).contains("\npublic ");
        }
      }
    }
  }
}
