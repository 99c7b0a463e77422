package io.raftlog.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadQueuesTest {
  private final List<Runnable> readTasks = new ArrayList<>();
  private final List<Runnable> lookupTasks = new ArrayList<>();
  private final ReadQueues queues = new ReadQueues(readTasks::add, lookupTasks::add);
  private final List<String> served = new ArrayList<>();

  @Test
  void shouldNotFillThePoolWithAbandonedReadsWhileTheDiskHangs() {
    for (int i = 0; i < 100; i++) {
      queues.execute(() -> served.add("abandoned"), false, CompletableFuture.completedFuture(true));
    }
    queues.execute(() -> served.add("wanted"), false, new CompletableFuture<>());

    assertThat(readTasks).hasSize(1);
    readTasks.forEach(Runnable::run);
    assertThat(served).containsExactly("wanted");
  }

  @Test
  void shouldServeALookupWhileTheReaderThreadsAreBusy() {
    queues.execute(() -> served.add("history"), false, new CompletableFuture<>());
    queues.execute(() -> served.add("lookup"), true, new CompletableFuture<>());

    lookupTasks.forEach(Runnable::run);

    assertThat(served).containsExactly("lookup");
  }
}
