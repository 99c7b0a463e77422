package io.raftlog.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishedPageTest {
  private static final Path EVIDENCE = Path.of("..", "..", "docs", "evidence");

  @TempDir private Path folder;

  @Test
  void shouldMatchThePageThatTheSavedResultsGenerate() throws IOException {
    new Report(Results.read(EVIDENCE.resolve("benchmarks.jsonl"))).write(folder);

    assertThat(EVIDENCE.resolve("benchmarks.md"))
        .as("generate the page again, with the --from command in this module's README")
        .hasSameTextualContentAs(folder.resolve("benchmarks.md"));
  }
}
