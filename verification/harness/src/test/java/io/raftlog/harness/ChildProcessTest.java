package io.raftlog.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildProcessTest {

  @Test
  void shouldKeepReadingAfterUnexpectedOutput(@TempDir Path directory) throws InterruptedException {
    ChildProcess child =
        ChildProcess.start(NoisyProgram.class, JavaProcess.QUICK, "n1", directory, Map.of());
    try {
      Waiting.until("the last line", Duration.ofMinutes(1), () -> child.told("ready") == 1);

      assertThat(child.told("offset")).isEqualTo(7);
    } finally {
      child.kill();
    }
  }

  static final class NoisyProgram {
    private NoisyProgram() {}

    public static void main(String[] arguments) {
      NodeMain.tell("offset", 7);
      System.out.println("[0.002s][warning][perf,memops] Cannot use file");
      System.out.println();
      System.out.println("offset unknown");
      NodeMain.tell("ready", 1);
    }
  }
}
