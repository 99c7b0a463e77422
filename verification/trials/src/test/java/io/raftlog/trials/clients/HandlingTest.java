package io.raftlog.trials.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandlingTest {
  @TempDir private Path directory;

  @Test
  void shouldAllowRedeliveriesAndAnyOrderBetweenKeys() throws IOException {
    assertThat(handlingOf(1, 0, 16, 0, 16, 32)).isEqualTo(new Handling(0, 2, Map.of(2, 4L)));
  }

  @Test
  void shouldDetectReorderingWithinAKey() throws IOException {
    assertThat(handlingOf(0, 32, 16).reordered()).isOne();
  }

  /** Sequences that are 16 apart have the same key. */
  private Handling handlingOf(long... sequences) throws IOException {
    try (Journal writer = Journal.ofHandled(directory);
        Journal reader = Journal.ofHandled(directory)) {
      for (long sequence : sequences) {
        writer.add(2, 1, sequence, sequence);
      }
      return Handling.of(reader.entries());
    }
  }
}
