package io.raftlog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LogOptionsTest {
  private static final long MIB = 1 << 20;

  /**
   * Regression: with a 256 MiB heap, replicas stopped when callers used the full default limits.
   */
  @Test
  void shouldHaveDefaultsThatASmallHeapCanHold() throws Exception {
    // With G1, the usable heap is exactly the maximum heap.
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseG1GC",
                "-cp",
                System.getProperty("java.class.path"),
                PrintDefaults.class.getName())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(jvm.getInputStream().readAllBytes(), UTF_8).lines())
        .contains("in flight: 32 MiB, cache: 16 MiB");
    assertThat(jvm.waitFor()).isZero();
  }

  static final class PrintDefaults {
    private PrintDefaults() {}

    public static void main(String[] args) {
      LogOptions options = LogOptions.builder().build();
      System.out.printf(
          "in flight: %s MiB, cache: %s MiB%n",
          options.maxInFlightBytes() / MIB, options.cacheBytes() / MIB);
    }
  }
}
