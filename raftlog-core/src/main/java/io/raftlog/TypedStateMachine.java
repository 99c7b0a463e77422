package io.raftlog;

import io.raftlog.internal.support.CodecCalls;
import java.util.Objects;

/**
 * A {@link StateMachine} whose commands and answers are objects. Start it with {@link
 * RaftLogNode#replicatedTyped}, which keeps undecodable commands out of the log.
 *
 * <p>The log holds the codecs' bytes and nothing else. So a machine can become typed in a rolling
 * update, if its codecs keep the format.
 *
 * @param <C> the type of the commands
 * @param <A> the type of the answers
 */
public abstract class TypedStateMachine<C, A> implements StateMachine {
  private final Codec<C> commandCodec;
  private final Codec<A> answerCodec;

  /**
   * Creates an empty state. Both codecs must be independent of the state.
   *
   * @param commandCodec for commands; its {@code decode} is the place to refuse bad input
   * @param answerCodec for answers
   */
  protected TypedStateMachine(Codec<C> commandCodec, Codec<A> answerCodec) {
    this.commandCodec = Objects.requireNonNull(commandCodec, "commandCodec must not be null");
    this.answerCodec = Objects.requireNonNull(answerCodec, "answerCodec must not be null");
  }

  /**
   * Applies one command, by the rules of {@link StateMachine#apply}.
   *
   * @param command the record's decoded payload
   * @param record has the offset and the timestamp
   * @return the answer, not null. It is encoded at once, so it may be a part of the state
   */
  protected abstract A apply(C command, LogRecord record);

  /**
   * Decodes a command, applies it, and encodes the answer. A failure of a codec stops the machine
   * on this node. The record is never passed over: a node with another release may apply it.
   */
  @Override
  public final byte[] apply(LogRecord record) {
    C command = CodecCalls.decode(commandCodec, record.payloadBytes(), TypedStateMachine::unknown);
    return CodecCalls.encode(
        answerCodec,
        apply(command, record),
        cause -> new IllegalStateException("the answer cannot be encoded: " + cause, cause));
  }

  private static RuntimeException unknown(Throwable cause) {
    return new IllegalStateException(
        "this node cannot decode the command: %s. If another release has submitted it, run a release that knows it on this node; skip it only if no node can decode it"
            .formatted(cause),
        cause);
  }

  /**
   * The codec of the commands.
   *
   * @return as given to the constructor
   */
  public final Codec<C> commandCodec() {
    return commandCodec;
  }

  /**
   * The codec of the answers.
   *
   * @return as given to the constructor
   */
  public final Codec<A> answerCodec() {
    return answerCodec;
  }
}
