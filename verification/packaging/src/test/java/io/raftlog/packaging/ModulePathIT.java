package io.raftlog.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.harness.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs a program that is a module, with the jars on the module path. */
@Tag("jdk")
class ModulePathIT {
  private static final Path SOURCES = Path.of("src", "program", "java");
  private static final String MAIN =
      "io.raftlog.packaging.program/io.raftlog.packaging.program.Program";
  private static final String EPOLL_MODULE =
      "io.netty.transport.epoll.linux."
          + (System.getProperty("os.arch").equals("aarch64") ? "aarch_64" : "x86_64");

  @TempDir Path temp;

  @Test
  void shouldRunANodeOnTheModulePath() throws IOException, InterruptedException {
    Path classes = temp.resolve("classes");
    JdkTools.run(
        temp,
        Stream.concat(
            Stream.of("javac", "-Xlint:all", "-Werror", "-d", classes.toString()),
            Stream.concat(Stream.of("--module-path", JdkTools.modulePath()), sources())));

    String output =
        JdkTools.run(
            temp,
            Stream.of(
                "java",
                // Deny native access by default, to prove that the options in docs/use/install.md
                // are sufficient.
                "-XX:+IgnoreUnrecognizedVMOptions",
                "--illegal-native-access=deny",
                "--enable-native-access=io.netty.common,org.lz4.java,rocksdbjni",
                "--add-modules",
                EPOLL_MODULE,
                "--module-path",
                classes + File.pathSeparator + JdkTools.modulePath(),
                "--module",
                MAIN,
                FreePorts.address(),
                temp.resolve("data").toString()));

    assertThat(output.lines()).contains("from a module");
    // Gson can write a response only if raftlog-admin opens the package of its types.
    assertThat(output).contains("\"findings\":{\"problems\":[", "\"log\":\"orders\"");
    if (System.getProperty("os.name").equals("Linux")) {
      assertThat(output).contains("backend=EPOLL").doesNotContain("Java codec for LZ4");
    }
  }

  private static Stream<String> sources() throws IOException {
    try (Stream<Path> files = Files.walk(SOURCES)) {
      List<String> sources =
          files.map(Path::toString).filter(name -> name.endsWith(".java")).toList();
      return sources.stream();
    }
  }
}
