package io.raftlog.internal.shared;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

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

  private ReloadedFile<String> changingTo(Supplier<String> laterReads) {
    return new ReloadedFile<>(
        "token", Path.of("token"), path -> reads.incrementAndGet() == 1 ? "old" : laterReads.get());
  }
}
