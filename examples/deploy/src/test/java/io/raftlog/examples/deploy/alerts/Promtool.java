package io.raftlog.examples.deploy.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Builds and runs one test of alert rules. A failed test leaves its input file in {@code target}.
 */
final class Promtool {
  static final Path SHIPPED_RULES = Path.of("monitoring/alerts.yaml");

  private final List<String> ruleFiles;
  private final List<Map<String, String>> series = new ArrayList<>();
  private final List<Map<String, Object>> checks = new ArrayList<>();

  Promtool(Path... moreRules) {
    ruleFiles =
        Stream.concat(Stream.of(SHIPPED_RULES), Stream.of(moreRules))
            .map(file -> file.toAbsolutePath().toString())
            .toList();
  }

  /** Adds a series with one value per minute. */
  void add(String name, String values) {
    series.add(Map.of("series", name, "values", values));
  }

  /** Expects exactly these label sets among the alerts that have fired up to a minute. */
  void expectFired(int minute, List<String> alerts) {
    expect("last_over_time(ALERTS{alertstate='firing'}[7d])", minute, alerts);
  }

  /** Expects exactly these label sets among the alerts that are firing at a minute. */
  void expectFiring(int minute, List<String> alerts) {
    expect("ALERTS{alertstate='firing'}", minute, alerts);
  }

  private void expect(String selector, int minute, List<String> alerts) {
    checks.add(
        Map.of(
            "expr", "count without (alertstate, severity, instance) (" + selector + ")",
            "eval_time", minute + "m",
            "exp_samples",
                alerts.stream()
                    .map(labels -> Map.of("labels", "{" + labels + "}", "value", 1))
                    .toList()));
  }

  void run() throws IOException, InterruptedException {
    Path input = Files.createTempFile(Path.of("target"), "alerts-", ".json");
    Map<String, Object> test =
        Map.of("interval", "1m", "input_series", series, "promql_expr_test", checks);
    new ObjectMapper()
        .writeValue(input.toFile(), Map.of("rule_files", ruleFiles, "tests", List.of(test)));
    Process process =
        new ProcessBuilder("promtool", "test", "rules", input.toString())
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).withFailMessage(() -> output).isZero();
    } finally {
      process.destroy();
    }
    Files.delete(input);
  }
}
