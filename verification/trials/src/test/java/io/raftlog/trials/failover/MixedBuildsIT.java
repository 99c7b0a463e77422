package io.raftlog.trials.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.trials.CapturedConsole;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nodes of this build and of an earlier one keep one log, as while a cluster is updated. The jars
 * of raftlog-core, raftlog-transport-netty and raftlog-storage-rocksdb of the earlier build are not
 * in the repository: {@code -Dearlier=DIRECTORY} says where they are. The default is {@code
 * ../shared/compat/2d1e0f0-jars}, seen from the checkout.
 */
@EnabledIfSystemProperty(
    named = "earlier",
    matches = ".+",
    disabledReason =
        "no earlier build in ../shared/compat/2d1e0f0-jars, and no -Dearlier=DIRECTORY")
@Tag("long")
class MixedBuildsIT {
  private static final List<String> MODULES =
      List.of("raftlog-core", "raftlog-transport-netty", "raftlog-storage-rocksdb");

  /** The nodes of the earlier build: a majority, and with full effort also a minority. */
  static List<String> earlierNodes() {
    return "full".equals(System.getProperty("effort")) ? List.of("n1", "n1,n2") : List.of("n1,n2");
  }

  @ParameterizedTest
  @MethodSource("earlierNodes")
  void shouldLoseNothingWhenSomeNodesAreOfAnEarlierBuild(String earlier) throws IOException {
    String classPath = earlierClassPath(Path.of(System.getProperty("earlier")));
    Map<String, String> classPaths = new LinkedHashMap<>();
    List.of(earlier.split(",")).forEach(node -> classPaths.put(node, classPath));

    CapturedConsole captured = new CapturedConsole();
    int exitCode = KillNine.run(captured.console(), 4, classPaths);

    assertThat(exitCode).as(captured.text()).isZero();
  }

  /** This test's class path, with the earlier jars in the place of this build's modules. */
  private static String earlierClassPath(Path jars) throws IOException {
    List<String> entries = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(jars, "*.jar")) {
      found.forEach(jar -> entries.add(jar.toString()));
    }
    assertThat(entries).as("jars in " + jars).hasSameSizeAs(MODULES);
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (MODULES.stream().noneMatch(entry::contains)) {
        entries.add(entry);
      }
    }
    return String.join(File.pathSeparator, entries);
  }
}
