package io.raftlog;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The result of a command. Immutable. */
public final class Answer {
  private final long offset;
  private final byte[] value;

  /**
   * Creates an answer.
   *
   * @param offset the command's offset
   * @param value copied
   */
  public Answer(long offset, byte[] value) {
    this.offset = offset;
    this.value = value.clone();
  }

  /**
   * Where the command is in the log. A query with {@code atLeast} of one more sees its effect on
   * any node.
   *
   * @return the offset; for a repeated request, that of its first command
   */
  public long offset() {
    return offset;
  }

  /**
   * What {@link StateMachine#apply} returned.
   *
   * @return a copy
   */
  public byte[] value() {
    return value.clone();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Answer that
        && offset == that.offset
        && Arrays.equals(value, that.value);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(offset);
  }

  @Override
  public String toString() {
    return "Answer[offset=" + offset + ", " + value.length + " bytes]";
  }
}
