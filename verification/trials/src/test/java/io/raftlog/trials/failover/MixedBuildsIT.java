package io.raftlog.trials.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.trials.CapturedConsole;
import io.raftlog.trials.update.EarlierBuild;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills leaders in a cluster that mixes the current build with the last release, as during a
 * rolling upgrade.
 */
@EnabledIfSystemProperty(
    named = "earlier",
    matches = ".+",
    disabledReason = EarlierBuild.NONE_GIVEN)
@Tag("long")
@Tag("full")
class MixedBuildsIT {
  /**
   * The nodes that run the last release. They are a majority; {@code -Deffort=full} adds a case
   * with a minority.
   */
  static List<String> earlierNodes() {
    return "full".equals(System.getProperty("effort")) ? List.of("n1", "n1,n2") : List.of("n1,n2");
  }

  @ParameterizedTest
  @MethodSource("earlierNodes")
  void shouldLoseNothingWhenSomeNodesRunTheLastRelease(String nodes) {
    Map<String, String> classPaths = new LinkedHashMap<>();
    List.of(nodes.split(",")).forEach(node -> classPaths.put(node, EarlierBuild.classPath()));

    CapturedConsole captured = new CapturedConsole();
    int exitCode = KillNine.run(captured.console(), 4, classPaths);

    assertThat(exitCode).as(captured.text()).isZero();
  }
}
