package io.raftlog.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fails when a public record, enum or sealed type of the compatibility baseline changes shape.
 * japicmp accepts an added component, constant or subtype, although each breaks existing code.
 */
class TypeShapesTest {
  private static final Path PROJECT = Path.of("..", "..");
  private static final Path BASELINE = Path.of("src/test/resources/type-shapes.txt");
  private static final Pattern MODULE = Pattern.compile("<module>([\\w/-]+)</module>");

  @Test
  void shouldKeepTheRecordsEnumsAndSealedTypesOfTheBaselineUnchanged() throws IOException {
    Set<String> current = TypeShapes.of(publishedSources());

    assertThat(Files.readAllLines(BASELINE))
        .isNotEmpty()
        .filteredOn(shape -> !current.contains(shape))
        .as("public types that no longer have this shape; add a method or a final class instead")
        .isEmpty();
    // Update only after the assertion, so that an update can add types but cannot accept a change.
    if (Boolean.getBoolean("golden.update")) {
      Files.write(BASELINE, current);
    }
  }

  @Test
  void shouldDescribeComponentsConstantsAndSubtypes(@TempDir Path directory) throws IOException {
    String source =
        """
        package p;
        public sealed interface Event<T> {
          record Placed(@Nullable String id, java.util.List<Long> items) implements Event<Long> {
            static final int LIMIT = 1;
            private record Hidden(int value) {}
          }
          enum Signal implements Event<Void> {
            STOP, GO {};
            public static final Signal DEFAULT = GO;
          }
          sealed class Failure permits Timeout, Rejection {}
        }
        """;

    assertThat(TypeShapes.of(List.of(Files.writeString(directory.resolve("Event.java"), source))))
        .containsExactly(
            "p.Event sealed [Placed, Signal]",
            "p.Event.Failure sealed [Rejection, Timeout]",
            "p.Event.Placed record [String id, List<Long> items]",
            "p.Event.Signal enum [STOP, GO]");
  }

  private static List<Path> publishedSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Path module : modules()) {
      Path root = module.resolve("src/main/java");
      if (Files.isDirectory(root)
          && !Files.readString(module.resolve("pom.xml")).contains("<maven.deploy.skip>true")) {
        try (Stream<Path> files = Files.walk(root)) {
          files.filter(TypeShapesTest::isPublicSource).forEach(sources::add);
        }
      }
    }
    return sources;
  }

  private static List<Path> modules() throws IOException {
    return MODULE
        .matcher(Files.readString(PROJECT.resolve("pom.xml")))
        .results()
        .map(module -> PROJECT.resolve(module.group(1)))
        .distinct()
        .toList();
  }

  private static boolean isPublicSource(Path file) {
    String path = file.toString().replace(File.separatorChar, '/');
    return path.endsWith(".java") && !path.contains("/internal/");
  }
}
