package io.raftlog.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that docs/use/install.md lists the actual versions of raftlog's dependencies. */
class InstallPageTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "use", "install.md");

  @ParameterizedTest
  @CsvSource({
    "netty-handler, Netty",
    "slf4j-api, slf4j-api",
    "rocksdbjni, rocksdbjni",
    "lz4-java, lz4-java"
  })
  void shouldListTheActualDependencyVersion(String jar, String row) throws IOException {
    Matcher version =
        Pattern.compile(jar + "-([0-9.]+[0-9])[^:;/\\\\]*\\.jar")
            .matcher(System.getProperty("java.class.path"));
    assertThat(version.find()).as("%s is on the class path", jar).isTrue();

    assertThat(Files.readString(PAGE)).contains("| " + row + " | " + version.group(1) + " |");
  }
}
