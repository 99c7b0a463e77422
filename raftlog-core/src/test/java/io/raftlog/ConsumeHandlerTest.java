package io.raftlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ConsumeHandlerTest {
  private final CompletableFuture<String> call = new CompletableFuture<>();
  private final ConsumeHandler<String> handler =
      ConsumeHandler.awaiting(input -> call.minimalCompletionStage());

  static List<Throwable> failures() {
    return List.of(
        new IOException("rejected"),
        new RetryLaterException("unavailable", Duration.ofSeconds(1)),
        new LinkageError("missing class"),
        new CancellationException());
  }

  @ParameterizedTest
  @MethodSource("failures")
  void shouldThrowTheFailureUnwrapped(Throwable failure) {
    call.completeExceptionally(failure);

    assertThatThrownBy(() -> handler.handle("order")).isSameAs(failure);
  }

  @Test
  void shouldStopWaitingOnAnInterruptWithoutCancellingTheCall() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> ConsumeHandler.awaiting(input -> call).handle("order"))
        .isInstanceOf(InterruptedException.class);
    assertThat(call).isNotDone();
  }

  @Test
  void shouldFailIfTheCallReturnsNoStage() {
    assertThatThrownBy(() -> ConsumeHandler.awaiting(input -> null).handle("order"))
        .hasMessageContaining("returned null");
  }
}
