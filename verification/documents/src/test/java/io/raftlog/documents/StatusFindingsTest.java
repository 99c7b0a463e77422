package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that each message in the source of {@code status} states its own remedy, or is a symptom
 * on the troubleshooting page.
 */
class StatusFindingsTest {
  private static final Path PAGE = Path.of("../../docs/operate/troubleshooting.md");
  private static final Path ADVICE =
      Path.of("../../raftlog-admin/src/main/java/io/raftlog/admin/internal/advice");

  /** The sources whose messages preview a change, and are not findings. */
  private static final List<String> PREVIEWS = List.of("Move.java", "ReplayPlanner.java");

  private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"\\\\\\n]|\\\\.)*+)\"");

  /** A finding has at least three words. Unlike a remedy, it starts in lower case. */
  private static final Pattern FINDING = Pattern.compile("(%s | )?[a-z]+ \\S+ \\S.*");

  /** Subjects, details and commands, which are only parts of a finding. */
  private static final Pattern FRAGMENT =
      Pattern.compile(
          "(raftlog|retries offset|(%s)? and) .*|pending dead letter|it is closed| is slow or hangs"
              + "|subscriptions \\w+ --yes"
              + "|(group|consumer) %s of log %s( has %s| on %s .*)?");

  /** An instruction that follows the finding in the same message. */
  private static final Pattern REMEDY =
      Pattern.compile("(?i)[;.] (add|check|fix|renew|repeat|run|start|stop) ");

  @Test
  void shouldGiveEveryFindingARemedy() throws IOException {
    List<Pattern> symptoms =
        Files.readAllLines(PAGE).stream()
            .filter(line -> line.startsWith("| "))
            .flatMap(row -> quoted(row.substring(0, row.indexOf(" |"))))
            .map(symptom -> Pattern.compile(Pattern.quote(symptom).replace("…", "\\E.*\\Q")))
            .toList();

    assertThat(findings())
        .isNotEmpty()
        .filteredOn(REMEDY.asPredicate().negate())
        .filteredOn(text -> symptoms.stream().noneMatch(symptom -> symptom.matcher(text).find()))
        .as("findings without a remedy that no symptom in %s quotes", PAGE)
        .isEmpty();
  }

  private static List<String> findings() throws IOException {
    List<String> findings = new ArrayList<>();
    try (Stream<Path> files = Files.list(ADVICE)) {
      for (Path file : files.filter(each -> PREVIEWS.stream().noneMatch(each::endsWith)).toList()) {
        quoted(Files.readString(file))
            .filter(FINDING.asMatchPredicate().and(FRAGMENT.asMatchPredicate().negate()))
            .forEach(findings::add);
      }
    }
    return findings;
  }

  private static Stream<String> quoted(String text) {
    return QUOTED.matcher(text).results().map(match -> match.group(1));
  }
}
