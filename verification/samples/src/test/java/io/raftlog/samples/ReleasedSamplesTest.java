package io.raftlog.samples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compiles every Java sample in the last release's manual against this build. Each error needs an
 * upgrade step in CHANGELOG.md.
 */
@EnabledIfSystemProperty(
    named = "earlier",
    matches = ".+",
    disabledReason = "-Dearlier does not name the last release; .ci/earlier builds it")
class ReleasedSamplesTest {
  private static final Path CHANGELOG = Path.of("..", "..", "CHANGELOG.md");
  private static final Pattern SAMPLE = Pattern.compile("(?ms)^```java\\n(.*?)^```$");

  private final Path manual = Path.of(System.getProperty("earlier"), "manual");
  @AutoClose private final SampleClasses classes = new SampleClasses();

  @Test
  void shouldHaveAnUpgradeStepForEveryError() throws IOException {
    List<JavaFileObject> files = new ArrayList<>();
    for (String page : pages()) {
      if (!samples(page).isEmpty()) {
        List<String> samples = new ArrayList<>(List.of(PageContexts.of(page)));
        if (PageContexts.PREVIOUS_PAGES.containsKey(page)) {
          samples.addAll(samples(PageContexts.PREVIOUS_PAGES.get(page)));
        }
        samples.addAll(samples(page));
        files.addAll(classes.of(page, samples));
      }
    }
    String changelog = Files.readString(CHANGELOG);

    assertThat(files).extracting(JavaFileObject::getName).contains("README.md");
    assertThat(CompileError.in(files).stream().filter(error -> !error.hasStepIn(changelog)))
        .as("errors without a step in CHANGELOG.md")
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          log.removed();                                           | RaftLog.removed
          Runnable task = log::removed;                            | RaftLog.removed
          void later() { Object o = ReadOptions.REMOVED; }         | ReadOptions.REMOVED
          node.log(1, 2, 3);                                       | RaftLogNode.log
          ReadOptions.DEFAULT.withMaxRecords("many");              | ReadOptions.withMaxRecords
          Thread result = log.status();                            | RaftLog.status
          node.close(); Runnable r = () -> node.awaitReady(null);  | RaftLogNode.awaitReady
          new ReadOptions(Thread.currentThread());                 | ReadOptions
          class Wrapper implements RaftLog {}                      | RaftLog
          @Removed void job() {}                                   | Removed
          io.raftlog.Removed field;                                | Removed
          """)
  void shouldRequireAStepThatNamesTheRejectedSymbol(String sample, String name) throws IOException {
    List<CompileError> errors =
        CompileError.in(classes.of("page.md", List.of(PageContexts.of("page.md"), sample)));

    assertThat(errors).extracting(CompileError::name).containsOnly(name);
    CompileError error = errors.get(0);
    assertThat(error.hasStepIn("## Upgrading from 1\n- Replace `%s()`.".formatted(name))).isTrue();
    assertThat(
            Stream.of(
                "## Upgrading from 1\n- Replace %s.",
                "## Upgrading from 1\n- Replace `%sAll`.",
                "## Upgrading from 1\n- Replace `%s.other`.",
                "## Upgrading from 1\n## Other\n- Replace `%s`."))
        .noneMatch(changelog -> error.hasStepIn(changelog.formatted(name)));
  }

  private List<String> pages() throws IOException {
    try (Stream<Path> files = Files.walk(manual)) {
      return files
          .map(file -> manual.relativize(file).toString().replace('\\', '/'))
          .filter(page -> page.endsWith(".md"))
          .sorted()
          .toList();
    }
  }

  private List<String> samples(String page) throws IOException {
    String text = Files.readString(manual.resolve(page));
    return SAMPLE.matcher(text).results().map(sample -> sample.group(1)).toList();
  }
}
