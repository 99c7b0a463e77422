package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.harness.JavaProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the live heap of an aged node with the figures in limits.md, each in its own JVM. */
@Tag("slow")
@Tag("full")
class LimitsPageTest {
  /** With these flags, the used heap after a full collection is exactly the live heap. */
  private static final JavaProcess JVM =
      JavaProcess.QUICK.withNativeAccess().with("-XX:MarkSweepDeadRatio=0");

  @ParameterizedTest
  @EnumSource
  void shouldKeepTheLiveHeapWithinTheDocumentedLimits(AgedNode.Use use, @TempDir Path directory)
      throws Exception {
    Path output = directory.resolve("output.txt");
    Process process =
        JVM.with(use == AgedNode.Use.ALL_CALLS_ON_MANY_LOGS ? "-Xmx128m" : "-Xmx256m")
            .running(AgedNode.class.getName(), List.of(use.name(), directory.toString()))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).as("ended in time").isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }

    String printed = Files.readString(output);
    printed.lines().filter(line -> line.startsWith("heap")).forEach(System.out::println);
    assertThat(process.exitValue()).as(printed).isZero();
  }
}
