package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that README's figures are copies of the warm figures on the generated page. */
class ReadmeFiguresTest {
  private static final Path PROJECT = Path.of("..", "..");
  private static final Pattern COMMIT = Pattern.compile("[Cc]ommit ([0-9a-f]{8,})");

  @Test
  void shouldCopyEachTableFromOneTableOfTheBenchmarksPage() throws IOException {
    List<List<String>> generated = tables(benchmarks());

    assertThat(tables(readmeSection()))
        .isNotEmpty()
        .allSatisfy(
            table ->
                assertThat(generated)
                    .anySatisfy(source -> assertThat(source).containsSubsequence(table)));
    assertThat(readmeSection()).doesNotContain("not warm");
  }

  @Test
  void shouldNameTheOneUnmodifiedCommitThatWasMeasured() throws IOException {
    assertThat(commits(readmeSection())).hasSize(1).isEqualTo(commits(benchmarks()));
    assertThat(benchmarks()).doesNotContain("uncommitted changes");
  }

  private static List<List<String>> tables(String text) {
    return Pattern.compile("(?m)(^\\|.*\\R?)+")
        .matcher(text)
        .results()
        .map(table -> table.group().lines().toList())
        .toList();
  }

  private static List<String> commits(String text) {
    return COMMIT.matcher(text).results().map(commit -> commit.group(1)).distinct().toList();
  }

  private static String benchmarks() throws IOException {
    return Files.readString(PROJECT.resolve("docs/evidence/benchmarks.md"));
  }

  private static String readmeSection() throws IOException {
    String readme = Files.readString(PROJECT.resolve("README.md"));
    int start = readme.indexOf("## How fast");
    return readme.substring(start, readme.indexOf("\n## ", start));
  }
}
