package io.raftlog.trials.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.trials.CapturedConsole;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three processes; the producer's and the consumer's are killed, and the consumer moves. */
@Tag("long")
class OutboxIT {
  private final CapturedConsole captured = new CapturedConsole();

  @Test
  void shouldCountEachLineOnceWhenProducerAndConsumerAreKilled() {
    int exitCode = OutboxTrial.run(captured.console(), null, "400", "2");
    String text = captured.text();
    assertThat(exitCode).as(text).isZero();
    assertThat(text)
        .containsPattern("lines +400 ")
        .containsPattern("producer killed +1 ")
        .containsPattern("consumer killed +1 ")
        .containsPattern("consumer moved +1 ")
        .containsPattern("lost +0 ")
        .containsPattern("doubled +0 ")
        .containsPattern("miscounted +0 ");
  }
}
