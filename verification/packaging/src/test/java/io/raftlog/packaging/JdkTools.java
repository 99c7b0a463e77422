package io.raftlog.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.harness.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs {@code java}, {@code javac} and other tools of the JDK that runs the tests. */
final class JdkTools {
  private static final long TIMEOUT_SECONDS = 60;

  private JdkTools() {}

  /** The jars of the tests' class path. */
  static String modulePath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> entry.endsWith(".jar"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Runs a tool, asserts that it succeeds, and returns its output. */
  static String run(Path temp, Stream<String> toolAndArguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(toolAndArguments.toList());
    command.add(1, (command.get(0).equals("java") ? "" : "-J") + "-XX:TieredStopAtLevel=1");
    command.set(0, JavaProcess.tool(command.get(0)));
    Path output = Files.createTempFile(temp, "output", ".txt");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    boolean ended = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    process.destroyForcibly().onExit().join();
    String printed = Files.readString(output, StandardCharsets.UTF_8);
    assertThat(ended).as("ended within %s s: %s", TIMEOUT_SECONDS, printed).isTrue();
    assertThat(process.exitValue()).as("exit code after: %s", printed).isZero();
    return printed;
  }
}
