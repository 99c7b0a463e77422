package io.raftlog.internal.format.entry;

import io.raftlog.Retention;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * A retention as it is stored and sent: the age in nanoseconds, the least bytes, and the held
 * bytes. From feature level 6 on, the complement of a ceiling precedes them, if there is one. That
 * number is negative, so an older version refuses it as an age, and cannot overlook the ceiling.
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

  /** Takes three or four numbers. Throws {@link IllegalArgumentException} if they are invalid. */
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
