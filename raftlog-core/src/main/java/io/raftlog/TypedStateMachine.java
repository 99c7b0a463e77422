package io.raftlog;

import io.raftlog.internal.support.CodecCalls;
import java.util.Objects;

/**
 * A {@link StateMachine} whose commands and responses are objects. Start it with {@link
 * RaftLogNode#replicatedTyped}. From then on, the member rejects any record for this log that the
 * command codec cannot decode, whether it is submitted or appended, locally or by a client.
 *
 * <p>The log stores only the bytes that the codecs produce. You can therefore convert an existing
 * state machine to a typed one in a rolling update, if the codecs keep its format.
 *
 * <p>The rejection is an {@link IllegalArgumentException}. On a client, a rejected record closes
 * the {@link Producer} or {@link Subscription} that sent it.
 *
 * <p>Until a member has started the state machine, it cannot check records. It accepts its own
 * plain appends unchecked. It also accepts the records of clients, until the state machine has
 * started for the first time on any member. From then on, a client's append waits. After about 10
 * seconds, the client fails over to a member that runs the state machine. If the append times out
 * first, it fails with {@link BackpressureException}.
 *
 * @param <C> the type of the commands
 * @param <A> the type of the responses
 */
public abstract class TypedStateMachine<C, A> implements StateMachine {
  private final Codec<C> commandCodec;
  private final Codec<A> answerCodec;

  /**
   * Creates an empty state. Both codecs must be independent of the state.
   *
   * @param commandCodec converts commands; reject invalid input in its {@code decode} method
   * @param answerCodec converts responses
   */
  protected TypedStateMachine(Codec<C> commandCodec, Codec<A> answerCodec) {
    this.commandCodec = Objects.requireNonNull(commandCodec, "commandCodec must not be null");
    this.answerCodec = Objects.requireNonNull(answerCodec, "answerCodec must not be null");
  }

  /**
   * Applies one command, by the rules of {@link StateMachine#apply}.
   *
   * @param command the record's decoded payload
   * @param record the command's record, with its offset and timestamp
   * @return the response, not null. It is encoded immediately, so it may be a mutable part of the
   *     state
   */
  protected abstract A apply(C command, LogRecord record);

  /**
   * Decodes a command, applies it, and encodes the response. If a codec fails, the state machine
   * stops on this node. The record is never skipped automatically, because a node with another
   * release may be able to apply it, and the nodes' states would then diverge.
   */
  @Override
  public final byte[] apply(LogRecord record) {
    C command = CodecCalls.decode(commandCodec, record.payloadBytes(), TypedStateMachine::unknown);
    return CodecCalls.encode(
        answerCodec,
        apply(command, record),
        cause ->
            new IllegalStateException(
                "the answer cannot be encoded: " + cause.getMessage(), cause));
  }

  private static RuntimeException unknown(Throwable cause) {
    return new IllegalStateException(
        "this node cannot decode the command: %s. If another release has submitted it, run a release that knows it on this node; skip it only if no node can decode it"
            .formatted(cause.getMessage()),
        cause);
  }

  /**
   * Returns the codec for commands.
   *
   * @return the codec that was passed to the constructor
   */
  public final Codec<C> commandCodec() {
    return commandCodec;
  }

  /**
   * Returns the codec for responses.
   *
   * @return the codec that was passed to the constructor
   */
  public final Codec<A> answerCodec() {
    return answerCodec;
  }
}
