package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks that README's figures are the summary of the generated page. */
class ReadmeFiguresTest {
  private static final Path PROJECT = Path.of("..", "..");

  @Test
  void shouldCopyTheSummaryOfTheBenchmarksPage() throws IOException {
    assertThat(section("README.md", "How fast")).startsWith(summary());
  }

  @Test
  void shouldNameTheOneUnmodifiedCommitThatWasMeasured() throws IOException {
    assertThat(summary()).containsPattern("Measured at commit [0-9a-f]{8,},");
    assertThat(section("docs/evidence/benchmarks.md", "Machine and commands"))
        .doesNotContain("uncommitted changes");
  }

  private static String summary() throws IOException {
    return section("docs/evidence/benchmarks.md", "Summary");
  }

  /** Returns the text below a heading, up to the next heading. */
  private static String section(String page, String title) throws IOException {
    String text = Files.readString(PROJECT.resolve(page));
    return text.split("\n## " + title + "\n", -1)[1].split("\n## ", -1)[0];
  }
}
