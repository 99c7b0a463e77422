package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program in README.md runs as it stands there. */
class ReadmeProgramTest {

  @Test
  void shouldRunTheProgramInTheReadmeTwice(@TempDir Path directory) throws Exception {
    // given: the whole program, with ports that are free
    String program = DocumentedCodeTest.blocks(Path.of("..", "..", "README.md")).get(0);
    for (String shown : List.of("127.0.0.1:7401", "127.0.0.1:7402", "127.0.0.1:7403")) {
      assertThat(program).contains(shown);
      program = program.replace(shown, "127.0.0.1:" + FreePorts.next());
    }
    Files.writeString(directory.resolve("Hello.java"), program);

    // when, then
    assertThat(runHello(directory)).containsExactly("0: order 0");
    assertThat(runHello(directory)).containsExactly("0: order 0", "1: order 1");
  }

  private static List<String> runHello(Path directory) throws Exception {
    Path output = directory.resolve("output.txt");
    Path errors = directory.resolve("errors.txt");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-classpath",
                System.getProperty("java.class.path"),
                "Hello.java")
            .directory(directory.toFile())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile())
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("ended in time").isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(process.exitValue()).as(Files.readString(errors)).isZero();
    return Files.readAllLines(output);
  }
}
