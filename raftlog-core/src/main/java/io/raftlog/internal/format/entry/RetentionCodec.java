package io.raftlog.internal.format.entry;

import io.raftlog.Retention;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Encodes a retention as it is stored and sent: the age in nanoseconds, {@code minBytes} and {@code
 * heldBytes}. If {@code maxBytes} is set, its bitwise complement precedes these numbers. The
 * complement is negative, which distinguishes it from an age.
 */
public final class RetentionCodec {
  private RetentionCodec() {}

  public static LongStream encode(Retention retention) {
    LongStream kept =
        LongStream.of(retention.age().toNanos(), retention.minBytes(), retention.heldBytes());
    return retention.hasMaxBytes()
        ? LongStream.concat(LongStream.of(~retention.maxBytes()), kept)
        : kept;
  }

  /** Decodes three or four numbers. Throws {@link IllegalArgumentException} if they are invalid. */
  public static Retention decode(LongSupplier numbers) {
    long first = numbers.getAsLong();
    boolean hasMaxBytes = first < 0;
    return new Retention(
        Duration.ofNanos(hasMaxBytes ? numbers.getAsLong() : first),
        numbers.getAsLong(),
        numbers.getAsLong(),
        hasMaxBytes ? ~first : Long.MAX_VALUE);
  }
}
