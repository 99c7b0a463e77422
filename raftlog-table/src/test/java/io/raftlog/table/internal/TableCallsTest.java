package io.raftlog.table.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Answer;
import io.raftlog.Commands;
import io.raftlog.NoLeaderException;
import io.raftlog.ReadOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TableCallsTest implements Commands {
  private final List<CompletableFuture<?>> attempts = new ArrayList<>();
  private final List<Runnable> retries = new ArrayList<>();
  private final TableCalls calls = new TableCalls(() -> this, () -> 0, retries::add);

  @Test
  void shouldCancelTheQueryOfACallerThatHasLeft() {
    calls.get("key", TableCalls.LINEARIZABLE).cancel(false);

    assertThat(attempts.get(0)).isCancelled();
    assertThat(retries).isEmpty();
  }

  @Test
  void shouldNotRetryAQueryThatIsCancelledDuringItsBackoff() {
    failOnceAndCancel(calls.get("key", TableCalls.LINEARIZABLE));

    assertThat(attempts).hasSize(1);
  }

  @Test
  void shouldKeepRetryingACancelledCommand() {
    failOnceAndCancel(calls.submit("id", Command.put("key", Command.ANY_VERSION, new byte[1])));

    assertThat(attempts).hasSize(2);
  }

  private void failOnceAndCancel(CompletableFuture<?> call) {
    attempts.get(0).completeExceptionally(new NoLeaderException("no leader"));
    call.cancel(false);
    retries.get(0).run();
  }

  @Override
  public CompletableFuture<Answer> submit(byte[] command) {
    return newAttempt();
  }

  @Override
  public CompletableFuture<Answer> submit(String requestId, byte[] command) {
    return newAttempt();
  }

  @Override
  public CompletableFuture<byte[]> ask(String name, byte[] arguments, ReadOptions options) {
    return newAttempt();
  }

  private <T> CompletableFuture<T> newAttempt() {
    CompletableFuture<T> attempt = new CompletableFuture<>();
    attempts.add(attempt);
    return attempt;
  }
}
