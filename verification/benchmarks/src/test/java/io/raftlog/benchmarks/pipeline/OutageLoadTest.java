package io.raftlog.benchmarks.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.contender.Payloads;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The fake group delivers all it can before a rewind returns, so no figure depends on timing. */
class OutageLoadTest {
  private static final int RECORDS = 3 * Arrivals.KEYS;

  private final OutageLoad load = new OutageLoad(RECORDS, Duration.ZERO);
  private final Payloads payloads = new Payloads(100);
  private final ScheduledExecutorService retries = Executors.newSingleThreadScheduledExecutor();
  private int passes;

  @AfterEach
  void stopRetries() {
    retries.shutdownNow();
  }

  @Test
  void shouldCountNoStoppedKeyIfEachKeyWaitsAlone() throws Exception {
    assertThat(run(Arrivals.KEYS, backlog -> {})).containsEntry(Row.STOPPED, 0.0);
  }

  @Test
  void shouldCountTheHealthyKeysThatShareAPartitionWithAKeyThatIsDown() throws Exception {
    // All ten keys that are down are odd, so the other 502 odd keys stop.
    assertThat(run(2, backlog -> {})).containsEntry(Row.STOPPED, 100.0 * 502 / 1_014);
  }

  @Test
  void shouldFailIfARecordOfAHealthyKeyIsLostDuringTheOutage() {
    assertThatIllegalStateException()
        .isThrownBy(() -> run(Arrivals.KEYS, backlog -> backlog.remove(Arrivals.KEYS)))
        .withMessageContaining("lost");
  }

  @Test
  void shouldFailIfAHealthyKeyIsReorderedDuringTheOutage() {
    assertThatIllegalStateException()
        .isThrownBy(
            () -> run(Arrivals.KEYS, backlog -> Collections.swap(backlog, 0, Arrivals.KEYS)))
        .withMessageContaining("reordered");
  }

  /** Runs the load, and lets {@code fault} change the backlog of the outage. */
  private Map<String, Double> run(int partitions, Consumer<List<Integer>> fault)
      throws InterruptedException {
    return load.run(
        () -> {
          List<Integer> backlog = new ArrayList<>(IntStream.range(0, RECORDS).boxed().toList());
          if (++passes == 2) {
            fault.accept(backlog);
          }
          deliver(backlog, partitions);
        });
  }

  /** Delivers records in order. A failure holds back the rest of its partition until a retry. */
  private void deliver(List<Integer> numbers, int partitions) {
    Set<Integer> paused = new HashSet<>();
    List<Integer> waiting = new ArrayList<>();
    for (int number : numbers) {
      if (paused.contains(number % partitions) || !tryHandle(number)) {
        paused.add(number % partitions);
        waiting.add(number);
      }
    }
    if (!waiting.isEmpty()) {
      var unused = retries.schedule(() -> deliver(waiting, partitions), 10, TimeUnit.MILLISECONDS);
    }
  }

  private boolean tryHandle(int number) {
    try {
      load.handle(ByteBuffer.wrap(payloads.create(number)));
      return true;
    } catch (KeyDownException e) {
      return false;
    }
  }
}
