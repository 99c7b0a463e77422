package io.raftlog.internal.shared.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WriteAccountTest {
  private final WriteAccount account = new WriteAccount("client c1");

  /** Regression: a close that had finished waiting reported such a write as unconfirmed. */
  @Test
  void shouldKeepAStoredWriteDecidedWhileItsCallbackRuns() throws InterruptedException {
    StoredFuture<String> stored = new StoredFuture<>();
    follow(stored);
    stored.markStored();
    assertThat(account.hasUndecided()).isFalse();

    // The account asks its newest write first, and holds its lock meanwhile. The callback of the
    // older write therefore stops just before it can remove that write.
    Thread callback = new Thread(() -> stored.complete("done"));
    follow(
        new CompletableFuture<>() {
          @Override
          public boolean isDone() {
            callback.start();
            await().until(() -> callback.getState() == Thread.State.WAITING);
            return true;
          }
        });

    assertThat(account.hasUndecided()).isFalse();
    callback.join();
  }

  private void follow(CompletableFuture<String> sent) {
    Write<String> write = new Write<>(account, "orders", WriteOrder.NONE);
    write.accept();
    write.follow(sent);
  }
}
