package io.raftlog;

import io.raftlog.internal.shared.writes.CheckedFuture;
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
    return CheckedFuture.map(submitted, this::decode);
  }

  private TypedAnswer<A> decode(Answer answer) {
    try {
      A value = Objects.requireNonNull(answers.decode(answer.value()), "the codec returned null");
      return new TypedAnswer<>(answer.offset(), value);
    } catch (
        Throwable e) { // Even after an Error, the caller must learn that the command was applied.
      throw new UnreadableAnswerException(answer.offset(), e);
    }
  }
}
