package io.raftlog;

import io.raftlog.internal.support.CodecCalls;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Encodes typed commands and decodes their responses. Thread-safe. */
record CommandCodecs<C, A>(Codec<C> commands, Codec<A> answers) {
  byte[] encode(C command) {
    return CodecCalls.encode(
        commands,
        command,
        cause ->
            new IllegalArgumentException(
                "the command cannot be encoded, and nothing was appended: " + cause.getMessage(),
                cause));
  }

  /**
   * Decodes the response of a submitted command. The returned future fails with the original
   * exception, whereas a dependent stage would wrap it in a {@code CompletionException}.
   */
  CompletableFuture<TypedAnswer<A>> decoded(CompletableFuture<Answer> submitted) {
    CompletableFuture<TypedAnswer<A>> typed = new CompletableFuture<>();
    var unused =
        submitted.whenComplete(
            (answer, thrown) -> {
              if (thrown == null) {
                complete(typed, answer);
              } else {
                typed.completeExceptionally(thrown);
              }
            });
    return typed;
  }

  private void complete(CompletableFuture<TypedAnswer<A>> typed, Answer answer) {
    try {
      A value = Objects.requireNonNull(answers.decode(answer.value()), "the codec returned null");
      typed.complete(new TypedAnswer<>(answer.offset(), value));
    } catch (Throwable e) { // catch Errors too, or the future would never complete
      typed.completeExceptionally(new UnreadableAnswerException(answer.offset(), e));
    }
  }
}
