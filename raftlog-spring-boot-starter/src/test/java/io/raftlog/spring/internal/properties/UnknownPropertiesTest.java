package io.raftlog.spring.internal.properties;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlog.spring.Contexts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.io.support.SpringFactoriesLoader;

class UnknownPropertiesTest {
  private static final String SECRET = "s3cr3t-0123456789";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "token",
        "admin.tokn",
        "admin.token.value",
        "options.a.token",
        "options.a.retention.token",
        "logs[0].token",
        "servers[0].token",
        "servers[1]",
        "events.logs[0].token",
        "admin",
        "client",
        "jdbc",
        "options",
        "options.a"
      })
  void shouldReportTheNameAndOriginButNotTheValue(String name) {
    Throwable failure =
        catchThrowable(() -> Contexts.start("in-memory=true", name + "=" + SECRET).close());

    assertThat(reports(failure))
        .isNotEmpty()
        .allSatisfy(
            report ->
                assertThat(report)
                    .contains("raftlog." + name, "property source \"file\"")
                    .doesNotContain(SECRET));
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    assertThat(trace.toString()).doesNotContain(SECRET);
  }

  /** Returns the reports of our failure analyzer, and of those that Spring Boot has for binding. */
  private static List<String> reports(Throwable failure) {
    return SpringFactoriesLoader.forDefaultResourceLocation()
        .load(FailureAnalyzer.class, (type, name, cause) -> {})
        .stream()
        .filter(analyzer -> analyzer.getClass().getSimpleName().matches("(Start|Bind|Unbound).*"))
        .map(analyzer -> analyzer.analyze(failure))
        .filter(Objects::nonNull)
        .map(FailureAnalysis::getDescription)
        .toList();
  }
}
