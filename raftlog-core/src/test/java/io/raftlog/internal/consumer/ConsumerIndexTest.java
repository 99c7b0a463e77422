package io.raftlog.internal.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConsumerIndexTest {
  private final ConsumerIndex<String> index = new ConsumerIndex<>(logId -> logId);

  @Test
  void shouldListAConsumerOnlyUnderItsLatestLog() {
    index.put(1, "orders");
    index.put(1, "mails");

    assertThat(index.ofLog("orders")).isEmpty();
    assertThat(index.ofLog("mails")).hasSize(1);
    assertThat(index.all()).containsExactly("mails");
  }

  @Test
  void shouldKeepTheOtherConsumersOfALogAfterARemoval() {
    index.put(1, "orders");
    index.put(2, "orders");

    assertThat(index.remove(1)).isTrue();

    assertThat(index.remove(1)).isFalse();
    assertThat(index.get(1)).isNull();
    assertThat(index.ofLog("orders")).hasSize(1);
  }
}
