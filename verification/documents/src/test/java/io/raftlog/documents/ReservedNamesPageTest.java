package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the page of reserved names with the string literals of the published modules, in both
 * directions. A literal counts as a name if it has the form of raftlog's names, so a new header or
 * prefix fails this test until it is on the page or in {@link #OTHER_LITERALS}.
 */
class ReservedNamesPageTest {
  private static final Path PROJECT = Path.of("..", "..");
  private static final Path PAGE = PROJECT.resolve("docs/reference/reserved-names.md");

  /** The first cell of a table row. */
  private static final Pattern LISTED = Pattern.compile("(?m)^\\| `([^`]+)` \\|");

  /** A word with a slash, a name that begins with the project's name, or the dead-letter prefix. */
  private static final Pattern NAME =
      Pattern.compile("\"([a-z][a-z-]+/@?|_raftlog[^\" ]*|raftlog-[a-z][a-z-]*|dead-letters)\"");

  /** A constant for a header. Headers with a dot look like properties, so NAME omits them. */
  private static final Pattern HEADER =
      Pattern.compile("String \\w*HEADER =\\s+\"(raftlog[^\"]*)\"");

  /** Literals of the same form that name threads or temporary files. */
  private static final Set<String> OTHER_LITERALS =
      Set.of(
          "raftlog-callbacks",
          "raftlog-certificates",
          "raftlog-clients",
          "raftlog-connect-backoff",
          "raftlog-connect-retention",
          "raftlog-database-probe",
          "raftlog-election",
          "raftlog-index",
          "raftlog-jdbc-",
          "raftlog-jdbc-abort",
          "raftlog-jdbc-borrow",
          "raftlog-jdbc-refresh",
          "raftlog-jdbc-timer",
          "raftlog-listener",
          "raftlog-monitor-",
          "raftlog-netty-lifecycle",
          "raftlog-outbox-backlog",
          "raftlog-rocksdb",
          "raftlog-survey",
          "raftlog-warnings");

  @Test
  void shouldListExactlyTheNamesThatTheModulesUse() throws IOException {
    Set<String> used = new TreeSet<>();
    try (Stream<Path> modules = Files.list(PROJECT)) {
      for (Path module : modules.filter(ReservedNamesPageTest::isPublishedModule).toList()) {
        used.addAll(namesIn(module.resolve("src/main/java")));
      }
    }
    assertThat(used).as("exceptions that are still needed").containsAll(OTHER_LITERALS);
    used.removeAll(OTHER_LITERALS);

    assertThat(matches(LISTED, Files.readString(PAGE)))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(used);
  }

  private static boolean isPublishedModule(Path folder) {
    return folder.getFileName().toString().startsWith("raftlog-")
        && Files.isDirectory(folder.resolve("src/main/java"));
  }

  private static Set<String> namesIn(Path sources) throws IOException {
    Set<String> names = new TreeSet<>();
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
        String source = Files.readString(file);
        names.addAll(matches(NAME, source));
        names.addAll(matches(HEADER, source));
      }
    }
    return names;
  }

  private static Set<String> matches(Pattern pattern, String text) {
    return new TreeSet<>(pattern.matcher(text).results().map(match -> match.group(1)).toList());
  }
}
