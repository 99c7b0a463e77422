package io.raftlog.internal.support;

import io.raftlog.Codec;
import io.raftlog.internal.shared.RedactedException;
import java.util.function.Function;

/**
 * Calls an application's codec, and converts any failure to an exception that the caller supplies.
 * The failure is {@linkplain RedactedException redacted}, so its message is safe to log.
 */
public final class CodecCalls {
  private CodecCalls() {}

  public static <T> byte[] encode(
      Codec<T> codec, T value, Function<Throwable, RuntimeException> failure) {
    return call(codec::encode, value, failure);
  }

  public static <T> T decode(
      Codec<T> codec, byte[] bytes, Function<Throwable, RuntimeException> failure) {
    return call(codec::decode, bytes, failure);
  }

  /**
   * Calls a codec. A stack overflow is also converted, since it means that the input is cyclic or
   * nested too deeply. Other JVM languages may throw any checked exception.
   */
  private static <F, T> T call(
      Codec.Conversion<F, T> conversion, F from, Function<Throwable, RuntimeException> failure) {
    if (from == null) {
      throw failure.apply(new NullPointerException("it is null"));
    }
    T converted;
    try {
      converted = conversion.apply(from);
    } catch (Exception | StackOverflowError | AssertionError | LinkageError e) {
      throw failure.apply(RedactedException.of(e));
    }
    if (converted == null) {
      throw failure.apply(new NullPointerException("the codec returned null"));
    }
    return converted;
  }
}
