package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.harness.JavaProcess;
import io.raftlog.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the code in README.md. */
class ReadmeProgramTest {
  private static final Path README = Path.of("..", "..", "README.md");

  private static final String PROGRAM =
      """
      import io.raftlog.*;
      import io.raftlog.netty.NettyTransport;
      import io.raftlog.rocksdb.RocksDbStorage;
      import java.nio.file.Path;
      import java.time.Duration;
      import java.util.*;

      public class Hello {
        public static void main(String[] args) throws Exception {
          README
        }
      }
      """;

  @Test
  @Tag("slow")
  void shouldStoreTheRetryOnceAndContinueTheGroupAfterARestart(@TempDir Path directory)
      throws Exception {
    // given
    String program = PROGRAM.replace("README", String.join("", DocumentedCodeTest.blocks(README)));
    write(directory, program, "127.0.0.1:7401", "127.0.0.1:7402", "127.0.0.1:7403");

    // when, then
    assertThat(runHello(directory)).containsExactly("billed 3 teas", "0: 1 cake");
    assertThat(runHello(directory)).containsExactly("billed 3 teas", "0: 1 cake");
  }

  /** Writes Hello.java, with free ports on loopback in place of the addresses. */
  private static void write(Path directory, String program, String... addresses) throws Exception {
    String local = program;
    for (String address : addresses) {
      assertThat(program).contains(address);
      local = local.replace(address, "127.0.0.1:" + FreePorts.next());
    }
    Files.writeString(directory.resolve("Hello.java"), local);
  }

  private static List<String> runHello(Path directory) throws Exception {
    Path output = directory.resolve("output.txt");
    Path errors = directory.resolve("errors.txt");
    Process process =
        JavaProcess.QUICK
            .running("Hello.java", List.of())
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
