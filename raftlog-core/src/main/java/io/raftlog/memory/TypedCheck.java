package io.raftlog.memory;

import io.raftlog.Codec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A {@link StateMachineCheck} that accepts commands and returns responses as objects; see {@link
 * StateMachineCheck#ofTyped}. The objects go through the state machine's codecs, as on a node. For
 * use by one thread.
 *
 * @param <C> the type of the commands
 * @param <A> the type of the responses
 */
public final class TypedCheck<C, A> {
  private final StateMachineCheck check;
  private final Codec<C> commands;
  private final Codec<A> answers;

  TypedCheck(StateMachineCheck check, Codec<C> commands, Codec<A> answers) {
    this.check = check;
    this.commands = commands;
    this.answers = answers;
  }

  /**
   * Adds a command. Failure messages identify a command by its number, starting at 0.
   *
   * @param command encoded immediately
   * @return this check
   * @throws AssertionError when it cannot be encoded
   */
  public TypedCheck<C, A> command(C command) {
    try {
      check.command(commands.encode(command));
    } catch (IOException | RuntimeException e) {
      throw new AssertionError("the command " + command + " cannot be encoded: " + e, e);
    }
    return this;
  }

  /**
   * Advances the log's time; see {@link StateMachineCheck#pass}.
   *
   * @param time not negative
   * @return this check
   */
  public TypedCheck<C, A> pass(Duration time) {
    check.pass(time);
    return this;
  }

  /**
   * Sets how long {@link #run} waits in real time between instances; see {@link
   * StateMachineCheck#clockGap}.
   *
   * @param gap not negative
   * @return this check
   */
  public TypedCheck<C, A> clockGap(Duration gap) {
    check.clockGap(gap);
    return this;
  }

  /**
   * Runs the check; see {@link StateMachineCheck#run}.
   *
   * @return the response to each command, for the test's own assertions
   * @throws AssertionError when the check fails, or a command or response cannot be decoded
   */
  public List<A> run() {
    List<A> decoded = new ArrayList<>();
    for (byte[] answer : check.run()) {
      try {
        decoded.add(Objects.requireNonNull(answers.decode(answer), "the codec returned null"));
      } catch (IOException | RuntimeException e) {
        throw new AssertionError(
            "the answer to command " + decoded.size() + " cannot be decoded: " + e, e);
      }
    }
    return decoded;
  }
}
