package io.raftlog.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TurnQueueTest {
  private final TurnQueue<Integer> queue = new TurnQueue<>(1);

  @BeforeEach
  void addFiveCalls() {
    IntStream.rangeClosed(1, 5).forEach(queue::add);
  }

  @Test
  void shouldStartNoMoreCallsThanItsLimit() {
    assertThat(queue.tryStart()).isEqualTo(1);
    assertThat(queue.tryStart()).isNull();
  }

  @Test
  void shouldKeepTheOrderWhenALaterCallIsAbandoned() {
    queue.abandon(2);

    assertThat(drain()).containsExactly(1, 3, 4, 5);
  }

  @Test
  void shouldGiveTheNewestCallOneTurnWhenTheOldestCallsAreAbandoned() {
    queue.abandon(1);
    queue.abandon(2);

    assertThat(drain()).containsExactly(5, 3, 4);
  }

  @Test
  void shouldNotStarveTheOldestCallWhenEveryRunningCallIsAbandoned() {
    List<Integer> order = new ArrayList<>();
    for (Integer call = queue.tryStart(); call != null; call = queue.tryStart()) {
      order.add(call);
      queue.abandon(call);
    }

    assertThat(order).containsExactly(1, 5, 2, 4, 3);
  }

  @Test
  void shouldForgetAbandonedCallsOnceNoCallWaits() {
    IntStream.rangeClosed(1, 5).forEach(queue::abandon);
    addFiveCalls();

    assertThat(drain()).containsExactly(1, 2, 3, 4, 5);
    assertThat(queue.isEmpty()).isTrue();
  }

  private List<Integer> drain() {
    List<Integer> order = new ArrayList<>();
    for (Integer call = queue.tryStart(); call != null; call = queue.tryStart()) {
      order.add(call);
      queue.finish(call);
    }
    return order;
  }
}
