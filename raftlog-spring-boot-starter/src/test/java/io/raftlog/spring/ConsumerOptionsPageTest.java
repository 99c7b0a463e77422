package io.raftlog.spring;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that the manual lists every consumer option and listener attribute with its default. */
class ConsumerOptionsPageTest {
  private static final Path PAGE = Path.of("..", "docs", "reference", "consumer-options.md");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\| `?([^|`]+)`? \\|");

  @Test
  void shouldListEachOptionWithItsDefault() throws IOException {
    ConsumeOptions defaults = ConsumeOptions.DEFAULT;
    Map<String, String> listed = defaultsIn("Consumer options");

    assertThat(listed)
        .containsOnlyKeys(
            Arrays.stream(ConsumeOptions.class.getMethods())
                .map(Method::getName)
                .filter(name -> name.startsWith("with"))
                .toList())
        .containsOnly(
            entry("withSlices", "" + defaults.slices()),
            entry("withThreads", "" + defaults.threads()),
            entry("withMaxBatch", "" + defaults.maxBatch()),
            entry("withStart", defaults.start().kind().name()),
            entry("withOnTrimmed", defaults.onTrimmed().name()),
            entry("withDeadLetters", defaults.deadLetters().orElse("none")),
            entry("withAttempts", "" + defaults.attempts()),
            entry("withRetryIf", defaults.retryIf().test(new Error()) ? "all" : "some"),
            entry("withBackoff", text(defaults.backoff()) + ", " + text(defaults.maxBackoff())),
            entry(
                "withHandlerTimeout",
                defaults.handlerTimeout().map(each -> text(each)).orElse("none")),
            entry("withDelay", text(defaults.delay())),
            entry("withLease", text(defaults.lease())),
            entry("withCommitInterval", text(defaults.commitInterval())));
  }

  private static String text(Duration duration) {
    return duration.toSeconds() > 0 ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
  }

  @Test
  void shouldListEachAttributeWithItsDefault() throws IOException {
    assertThat(defaultsIn("Listener attributes"))
        .isEqualTo(
            Arrays.stream(RaftLogListener.class.getDeclaredMethods())
                .collect(Collectors.toMap(Method::getName, ConsumerOptionsPageTest::defaultOf)));
  }

  private static String defaultOf(Method attribute) {
    Object value = attribute.getDefaultValue();
    if (value == null || value.equals("\0")) {
      return "required";
    }
    boolean isEmpty = value.equals("") || (value instanceof Object[] array && array.length == 0);
    return isEmpty ? "none" : value.toString();
  }

  private static Map<String, String> defaultsIn(String heading) throws IOException {
    String section = Files.readString(PAGE).split("\n## " + heading, 2)[1].split("\n## ", 2)[0];
    return ROW.matcher(section)
        .results()
        .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));
  }
}
