package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks the references in the documentation. Relative Markdown links, and page paths in sources
 * and scripts, must lead to existing files and headings. The classes that the design pages name
 * must exist.
 */
class DocumentLinksTest {
  static final Path PROJECT = Path.of("..", "..").toAbsolutePath().normalize();

  /** Folders without documentation pages, such as build output and sources with page fragments. */
  private static final Set<String> SKIPPED = Set.of("target", "src", ".git", "node_modules");

  private static final Pattern CODE = Pattern.compile("(?ms)^```.*?^```$|`[^`\\n]*`");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} (.*)$");

  /** A page's path from the project's root, perhaps with a heading. */
  private static final Pattern PAGE_PATH = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");

  /** The files that may name a page. */
  private static final Pattern TEXT_FILE =
      Pattern.compile(".*\\.(java|md|xml|ya?ml|sh|service|properties)");

  private static final List<String> MODULES =
      List.of(
          "raftlog-core",
          "raftlog-transport-netty",
          "raftlog-storage-rocksdb",
          "raftlog-admin",
          "raftlog-cli",
          "raftlog-jdbc",
          "raftlog-table",
          "raftlog-kafka-connect",
          "raftlog-spring-boot-starter",
          "verification/samples",
          "verification/simulation");

  /** Pages that explain the code with the names of its classes. */
  private static final List<String> ABOUT_CODE =
      List.of("architecture.md", "decisions.md", "glossary.md", "storage.md", "cluster.md");

  /** A class, perhaps with a member of it: {@code RaftCore.propose}. */
  private static final Pattern NAME = Pattern.compile("`([A-Z]\\w*[a-z]\\w*)(?:\\.(\\w+))*`");

  /** A test in a command for Maven. */
  private static final Pattern TEST = Pattern.compile("-Dtest=(\\w+)");

  private static final Pattern TYPE = Pattern.compile("\\b(?:class|record|enum|interface) (\\w+)");

  /** Classes of the JDK or of libraries that the design pages mention. */
  private static final Set<String> FOREIGN =
      Set.of("CodedOutputStream", "Error", "OutOfMemoryError", "RandomAccessFile");

  private static Map<String, String> sources;

  @BeforeAll
  static void readSources() throws IOException {
    sources = sourcesByType();
  }

  @Test
  void shouldHaveNoBrokenLinks() throws IOException {
    List<Path> pages = pages();
    List<String> broken = new ArrayList<>();
    for (Path page : pages) {
      Matcher link = LINK.matcher(CODE.matcher(Files.readString(page)).replaceAll(""));
      while (link.find()) {
        if (!link.group(1).contains("://") && !leadsSomewhere(page, link.group(1))) {
          broken.add(PROJECT.relativize(page) + ": " + link.group(1));
        }
      }
    }

    assertThat(pages).contains(PROJECT.resolve("README.md"));
    assertThat(broken).as("links to a missing file or heading").isEmpty();
  }

  @Test
  void shouldListEveryPageInTheIndex() throws IOException {
    Path index = PROJECT.resolve("docs/README.md");
    List<Path> listed =
        LINK.matcher(Files.readString(index))
            .results()
            .map(link -> index.resolveSibling(link.group(1)))
            .toList();

    assertThat(pages())
        .filteredOn(page -> page.startsWith(PROJECT.resolve("docs")) && !page.equals(index))
        .filteredOn(page -> !listed.contains(page))
        .as("pages that docs/README.md does not list, and the site's navigation therefore lacks")
        .isEmpty();
  }

  @Test
  void shouldNameOnlyExistingTestsOnTheSafetyPage() throws IOException {
    List<String> named =
        Files.readAllLines(PROJECT.resolve("docs/safety.md")).stream()
            .filter(line -> line.startsWith("- **Tested by**"))
            .flatMap(line -> NAME.matcher(line).results())
            .map(name -> name.group(1) + ".java")
            .toList();
    List<String> sources =
        files(PROJECT, Set.of("target", ".git", "node_modules"), TEXT_FILE).stream()
            .map(file -> file.getFileName().toString())
            .toList();

    assertThat(named).isNotEmpty().filteredOn(name -> !sources.contains(name)).isEmpty();
  }

  @Test
  void shouldReferOnlyToExistingPages() throws IOException {
    Set<String> skipped = new HashSet<>(SKIPPED);
    skipped.remove("src");
    List<String> named = new ArrayList<>();
    List<String> broken = new ArrayList<>();
    for (Path file : files(PROJECT, skipped, TEXT_FILE)) {
      String text = Files.readString(file);
      if (!text.contains("docs/")) {
        continue; // much faster than the pattern
      }
      Matcher path = PAGE_PATH.matcher(text);
      while (path.find()) {
        named.add(path.group());
        if (!leadsSomewhere(PROJECT.resolve("README.md"), path.group())) {
          broken.add(PROJECT.relativize(file) + ": " + path.group());
        }
      }
    }

    assertThat(named).isNotEmpty();
    assertThat(broken).as("paths of a missing page or heading").isEmpty();
  }

  @Test
  void shouldReferOnlyToExistingClassesAndMembers() throws IOException {
    List<String> missing = new ArrayList<>();
    for (String page : ABOUT_CODE) {
      Matcher name = NAME.matcher(Files.readString(PROJECT.resolve("docs/design").resolve(page)));
      while (name.find()) {
        String source = sources.getOrDefault(name.group(1), "");
        boolean isThere =
            name.group(2) == null ? !source.isEmpty() : source.contains(name.group(2));
        if (!isThere && !FOREIGN.contains(name.group(1))) {
          missing.add("docs/design/" + page + ": " + name.group());
        }
      }
    }

    assertThat(sources).containsKey("RaftLog");
    assertThat(missing).as("names of classes or members that are not in the sources").isEmpty();
  }

  @Test
  void shouldReferOnlyToExistingTests() throws IOException {
    Set<String> types = sources.keySet();
    List<String> named = new ArrayList<>();
    for (Path page : pages()) {
      Matcher test = TEST.matcher(Files.readString(page));
      while (test.find()) {
        named.add(test.group(1));
      }
    }

    assertThat(named).as("tests in commands of the documents").isNotEmpty();
    assertThat(types).containsAll(named);
  }

  /** Maps the simple name of each main and test type to the source of the files that declare it. */
  private static Map<String, String> sourcesByType() throws IOException {
    Map<String, String> sources = new HashMap<>();
    for (String module : MODULES) {
      List<Path> files;
      try (Stream<Path> found = Files.walk(PROJECT.resolve(module).resolve("src"))) {
        files = found.filter(path -> path.toString().endsWith(".java")).toList();
      }
      for (Path file : files) {
        String source = Files.readString(file);
        Matcher type = TYPE.matcher(source);
        while (type.find()) {
          sources.merge(type.group(1), source, String::concat);
        }
      }
    }
    return sources;
  }

  private static boolean leadsSomewhere(Path page, String link) throws IOException {
    int hash = link.indexOf('#');
    String file = hash < 0 ? link : link.substring(0, hash);
    Path target = file.isEmpty() ? page : page.resolveSibling(file);
    return Files.exists(target)
        && (hash < 0 || anchors(Files.readString(target)).contains(link.substring(hash + 1)));
  }

  /** The anchors that GitHub gives to headings. */
  private static Set<String> anchors(String page) {
    Set<String> anchors = new HashSet<>();
    Matcher heading = HEADING.matcher(page.replaceAll("(?ms)^```.*?^```$", ""));
    while (heading.find()) {
      String words = heading.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "");
      String anchor = words.replace(' ', '-');
      for (int i = 1; !anchors.add(anchor); i++) {
        anchor = words.replace(' ', '-') + "-" + i;
      }
    }
    return anchors;
  }

  private static List<Path> pages() throws IOException {
    return files(PROJECT, SKIPPED, Pattern.compile(".*\\.md"));
  }

  static List<Path> files(Path folder, Set<String> skipped, Pattern names) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> children = Files.list(folder)) {
      for (Path child : children.sorted().toList()) {
        String name = child.getFileName().toString();
        if (Files.isDirectory(child) && !skipped.contains(name)) {
          files.addAll(files(child, skipped, names));
        } else if (names.matcher(name).matches()) {
          files.add(child);
        }
      }
    }
    return files;
  }
}
