package io.raftlog.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Combines the manual's repairs of a transactional consumer in random {@linkplain RepairSequence
 * sequences} and in {@linkplain RepairScript scripts}. {@code -Dseed=N} selects one random
 * sequence.
 */
@Tag("slow")
@Tag("scaled")
class RepairSequencesTest {
  /** A sequence spends most of its time waiting, so several run concurrently. */
  private static final int THREADS = 4;

  @Test
  void shouldLeaveOneInvoiceForEachOrder() throws InterruptedException {
    assertAllPass(seeds().mapToObj(seed -> () -> RepairSequence.run(seed)));
  }

  @Test
  void shouldLeaveOneInvoiceForEachOrderInRareCases() throws InterruptedException {
    assertAllPass(Stream.of(RepairScript.values()).map(script -> () -> RepairSequence.run(script)));
  }

  private static void assertAllPass(Stream<Runnable> runs) throws InterruptedException {
    List<Callable<Object>> sequences = runs.map(Executors::callable).toList();
    List<Throwable> failures = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      for (Future<Object> result : threads.invokeAll(sequences)) {
        try {
          result.get();
        } catch (ExecutionException e) {
          failures.add(e.getCause());
        }
      }
    } finally {
      threads.shutdownNow();
    }

    assertThat(failures).isEmpty();
  }

  private static LongStream seeds() {
    Long seed = Long.getLong("seed");
    if (seed != null) {
      return LongStream.of(seed);
    }
    return switch (System.getProperty("effort", "")) {
      case "full" -> LongStream.rangeClosed(1, 100);
      case "ci" -> LongStream.of(3, 4, 5, 6, 8, 9, 10, 11);
      // Together, these seeds catch the most mutants of the replay rule.
      default -> LongStream.of(1, 2, 7, 13);
    };
  }
}
