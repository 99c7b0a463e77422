package io.raftlog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the advice for the usual mistakes with explicit sequence numbers. */
class SequenceAdviceTest {
  @Test
  void shouldNameThreadsAsACauseOfAGapButNotOfAnOverlap() {
    assertThat(new SequenceGapException("p", 7, 1, 5))
        .hasMessageContainingAll("resend from 5", "threads", "Producer");
    assertThat(new SequenceGapException("p", 4, 3, 5)).hasMessageEndingWith("resend from 5");
  }

  @Test
  void shouldSayThatSequenceNumbersStartAtZero() {
    assertThat(new UnknownProducerException("p", 1)).hasMessageContaining("start at 0");
  }
}
