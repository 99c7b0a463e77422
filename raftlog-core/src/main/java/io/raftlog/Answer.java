package io.raftlog;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A state machine's response to a command. Immutable. */
public final class Answer {
  private final long offset;
  private final byte[] value;

  /**
   * Creates an answer.
   *
   * @param offset the command's offset
   * @param value the encoded response; copied
   */
  public Answer(long offset, byte[] value) {
    this.offset = offset;
    this.value = value.clone();
  }

  /**
   * Returns the command's offset in the log. On any node, a query with {@code withAtLeast(offset +
   * 1)} sees the command's effect.
   *
   * @return the offset; for a retried request, the offset of the original command
   */
  public long offset() {
    return offset;
  }

  /**
   * Returns the bytes that {@link StateMachine#apply} returned.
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
