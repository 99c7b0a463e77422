package io.raftlog.internal.remote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ClientRights;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins with the maximum number of checks running. */
class TokenChecksTest {
  private final List<String> started = new ArrayList<>();
  private final List<String> answered = new ArrayList<>();
  private final Queue<CompletableFuture<Optional<ClientRights>>> running = new ArrayDeque<>();
  private final TokenChecks checks =
      new TokenChecks(
          token -> {
            var result = new CompletableFuture<Optional<ClientRights>>();
            started.add(token);
            running.add(result);
            return result;
          },
          Runnable::run);

  @BeforeEach
  void occupyAllThreads() {
    for (int i = 0; i < TokenChecks.MAX_RUNNING; i++) {
      checks.check("shared", (rights, thrown) -> {});
    }
    started.clear();
  }

  @Test
  void shouldShareOneNewCheckBetweenWaitingConnections() {
    checks.check("shared", listener("a"));
    checks.check("shared", listener("closed")).run();
    checks.recheck("shared", listener("b"));

    finishAll();

    assertThat(started).containsExactly("shared");
    assertThat(answered).containsExactly("a", "b");
  }

  @Test
  void shouldNotCheckAClosedConnection() {
    checks.check("a", listener("a")).run();
    checks.recheck("b", listener("b")).run();

    finishAll();

    assertThat(started).isEmpty();
  }

  @Test
  void shouldAlternateBetweenTheOldestRecheckAndTheNewestConnection() {
    List.of("new1", "new2", "new3").forEach(token -> checks.check(token, listener(token)));
    List.of("open1", "open2").forEach(token -> checks.recheck(token, listener(token)));

    finishAll();

    assertThat(started).containsExactly("open1", "new3", "open2", "new2", "new1");
  }

  @Test
  void shouldContinueAfterAFailedCheck() {
    checks.check("a", listener("a"));

    running.remove().completeExceptionally(new IllegalStateException("the service is down"));

    assertThat(started).containsExactly("a");
  }

  private TokenChecks.Listener listener(String name) {
    return (rights, thrown) -> answered.add(name);
  }

  private void finishAll() {
    while (!running.isEmpty()) {
      running.remove().complete(Optional.empty());
    }
  }
}
