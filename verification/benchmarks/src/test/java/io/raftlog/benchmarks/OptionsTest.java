package io.raftlog.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlog.benchmarks.comparison.Section;
import io.raftlog.benchmarks.contender.ContenderKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OptionsTest {
  private static final Path SOURCES = Path.of("sources");
  private static final Path TARGET = Path.of("target");

  @Test
  void shouldDefaultToTheComparisonAndTheDocsFolder() {
    Options options = parse();

    assertThat(options.workloads()).containsExactly(Workload.COMPARISON);
    assertThat(options.sections()).containsExactly(Section.values());
    assertThat(options.report()).isEqualTo(SOURCES.resolve("docs/evidence"));
  }

  @Test
  void shouldUpdateTheReadmeOnlyWithThePublishedReport() {
    assertThat(parse("--report", "docs/evidence/").readme())
        .isEqualTo(SOURCES.resolve("README.md"));
    assertThat(parse("--sections", "reads").readme()).isNull();
  }

  @Test
  void shouldOmitTheTextFilesFolderFromTheReportedCommand() {
    Options options = parse("--text", "/home/me/access.log", "--report", "docs/evidence");

    assertThat(options.workloads()).containsExactly(Workload.COMPARISON);
    assertThat(options.command()).isEqualTo("--text access.log --report docs/evidence");
  }

  @Test
  void shouldMeasureAllOtherWorkloadsOnRequest() {
    Options options = parse("--workloads", "all");

    assertThat(options.workloads())
        .hasSize(Workload.values().length - 1)
        .doesNotContain(Workload.COMPARISON);
    assertThat(options.warmUp()).isEqualTo(Duration.ofSeconds(40));
    assertThat(options.kills()).isEqualTo(20);
    assertThat(options.records()).containsExactly(1_000_000, 10_000_000);
    assertThat(options.contenders()).containsExactly(ContenderKind.values());
  }

  @Test
  void shouldParseTheOptionsOfTheComparison() {
    Options options =
        parse("--sections", "reads,appends", "--scale", "50", "--warmup", "0", "--rounds", "2");

    assertThat(options.sections()).containsExactly(Section.READS, Section.APPENDS);
    assertThat(options.scalePercent()).isEqualTo(50);
    assertThat(options.warmUp()).isZero();
    assertThat(options.rounds()).isEqualTo(2);
    assertThat(options.report()).isEqualTo(TARGET);
  }

  @Test
  void shouldKeepWorkloadsInTheGivenOrder() {
    assertThat(parse("--workloads", "recovery,failover", "--records", "5,7").workloads())
        .containsExactly(Workload.RECOVERY, Workload.FAILOVER);
    assertThat(parse("--records", "5,7").records()).containsExactly(5, 7);
  }

  @Test
  void shouldExplainInvalidArguments() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("--sections", "all"))
        .withMessageContaining("appends, clients");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("--speed", "9"))
        .withMessageContaining("--speed");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("--workloads", "sleep"))
        .withMessageContaining("failover");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("--kills", "0"))
        .withMessageContaining("--kills");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("--rounds"))
        .withMessageContaining("needs a value");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("--rounds", "two"))
        .withMessageContaining("two");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("--contenders", "nobody"))
        .withMessageContaining("raftlog");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("--seconds", "0"))
        .withMessageContaining("at least 1");
  }

  private static Options parse(String... arguments) {
    return Options.parse(List.of(arguments), SOURCES, TARGET);
  }
}
