package io.raftlog.internal.shared;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.support.threads.ErrorOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces System.err")
class ReloadedFileTest {
  private final AtomicInteger reads = new AtomicInteger();

  @Test
  void shouldNotReturnTheOldContentsWhileAnotherThreadReloadsThem() throws Exception {
    CompletableFuture<String> slowRead = new CompletableFuture<>();
    ReloadedFile<String> file = changingTo(slowRead::join);
    FutureTask<String> second = new FutureTask<>(file::get);
    Thread secondThread = new Thread(second);
    new Thread(file::get).start();
    try {
      await().until(() -> reads.get() == 2);

      secondThread.start();
      await().until(() -> second.isDone() || secondThread.getState() == Thread.State.WAITING);
      assertThat(file.lastLoaded()).isEqualTo("old");
    } finally {
      slowRead.complete("new");
    }

    assertThat(second.get(20, SECONDS)).isEqualTo("new");
  }

  @Test
  void shouldKeepTheContentsOfAFileThatHasBecomeUnreadable() {
    ReloadedFile<String> file =
        changingTo(
            () -> {
              throw new UncheckedIOException(new IOException("deleted"));
            });

    assertThat(file.get()).isEqualTo("old");
    assertThat(reads).hasValue(2);
  }

  @Test
  void shouldLogEachNewProblemOfAFile() {
    ReloadedFile<String> file =
        changingTo(
            () -> {
              throw new IllegalArgumentException("problem " + reads.get());
            });

    try (ErrorOutput output = new ErrorOutput()) {
      await().until(() -> file.get().equals("old") && reads.get() == 3);

      assertThat(output.text()).contains("problem 2", "problem 3");
    }
  }

  private ReloadedFile<String> changingTo(Supplier<String> laterReads) {
    return new ReloadedFile<>(
        "token", Path.of("token"), path -> reads.incrementAndGet() == 1 ? "old" : laterReads.get());
  }
}
