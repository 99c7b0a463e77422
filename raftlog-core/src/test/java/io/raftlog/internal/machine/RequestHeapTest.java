package io.raftlog.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.StateOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestHeapTest {
  private static final long HEAP_BYTES = 32L << 20;

  @ParameterizedTest
  @CsvSource({"1, 10", "20, 10", "20, 20000", "300, 10"})
  void shouldGiveEachStateMachineCapacityWithinAThirdOfTheHeap(int machines, int answerBytes) {
    RequestHeap heap = new RequestHeap(HEAP_BYTES);
    heap.add(machines, 0);
    long each = RequestHeap.heapBytes(1, answerBytes);
    long total = 0;

    for (int machine = 0; machine < machines; machine++) {
      int requests = 0;
      while (hasRoom(heap, requests, (long) requests * answerBytes)) {
        requests++;
        heap.add(0, each);
      }
      total += requests * each;
      assertThat(requests * each).isGreaterThan(HEAP_BYTES / 6 / (machine == 0 ? 1 : machines) / 3);
    }

    assertThat(total).isLessThanOrEqualTo(HEAP_BYTES / 3);
  }

  private static boolean hasRoom(RequestHeap heap, int requests, long bytes) {
    StateOptions limits = heap.limit(StateOptions.DEFAULT, requests, bytes);
    return requests < limits.maxRequests() && bytes < limits.maxRequestBytes();
  }
}
