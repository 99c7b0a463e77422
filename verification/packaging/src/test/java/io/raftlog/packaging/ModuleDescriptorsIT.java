package io.raftlog.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the module descriptors with {@code jdeps}. The classes are compiled without the
 * descriptors, so the compiler cannot detect a missing {@code requires}.
 */
@Tag("jdk")
@Tag("slow")
class ModuleDescriptorsIT {
  private static final Pattern REQUIRES =
      Pattern.compile("requires (?:mandated |static )*((?:transitive )?[\\w.]+)");

  @TempDir Path temp;

  @ParameterizedTest
  @ValueSource(
      strings = {"io.raftlog.core", "io.raftlog.storage.rocksdb", "io.raftlog.transport.netty"})
  void shouldRequireTheModulesThatTheClassesUse(String module)
      throws IOException, InterruptedException {
    String[] sections =
        JdkTools.run(
                temp,
                Stream.of(
                    "jdeps",
                    "--multi-release",
                    "17",
                    "--module-path",
                    JdkTools.modulePath(),
                    "--check",
                    module))
            .split("\\[.*descriptor.*]|\\[Transitive", -1);

    assertThat(required(sections[1])).contains("java.base").isEqualTo(required(sections[2]));
  }

  private static Set<String> required(String section) {
    return REQUIRES
        .matcher(section)
        .results()
        .map((MatchResult requires) -> requires.group(1))
        .collect(Collectors.toSet());
  }
}
