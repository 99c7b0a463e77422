package io.raftlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;

/**
 * Turns the commands or answers of a {@link TypedStateMachine} into bytes and back. Called by
 * several threads at once.
 *
 * <p>The bytes are stored, so later releases must decode them too. Equal values must have equal
 * bytes, on every node: a repeated request is recognised by them.
 *
 * @param <T> the type of the values, which are never null
 */
public interface Codec<T> {
  /** Text as UTF-8. Refuses malformed bytes, and half of a surrogate pair. */
  Codec<String> TEXT =
      of(
          text -> {
            ByteBuffer bytes = UTF_8.newEncoder().encode(CharBuffer.wrap(text));
            return Arrays.copyOf(bytes.array(), bytes.limit());
          },
          bytes -> UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());

  /**
   * One direction of a codec.
   *
   * @param <F> the type to convert from
   * @param <T> the type to convert to
   */
  @FunctionalInterface
  interface Conversion<F, T> {
    /**
     * Converts a value.
     *
     * @param from not null
     * @return not null
     * @throws IOException when it cannot be converted; an unchecked exception means the same
     */
    T apply(F from) throws IOException;
  }

  /**
   * Encodes a value.
   *
   * @param value not null
   * @return its bytes
   * @throws IOException when it cannot be encoded; an unchecked exception means the same
   */
  byte[] encode(T value) throws IOException;

  /**
   * Decodes a value. Refuse an unknown kind or field: a node that ignores it would apply another
   * command than the newer release that wrote it.
   *
   * @param bytes a copy, which the value may keep
   * @return the value
   * @throws IOException when the bytes are no value; an unchecked exception means the same
   */
  T decode(byte[] bytes) throws IOException;

  /**
   * Makes a codec of two functions, such as Jackson's {@code writeValueAsBytes} and {@code
   * readValue}.
   *
   * @param encoder see {@link #encode}
   * @param decoder see {@link #decode}
   * @param <T> the type of the values
   * @return the codec
   */
  static <T> Codec<T> of(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
    Objects.requireNonNull(encoder, "encoder must not be null");
    Objects.requireNonNull(decoder, "decoder must not be null");
    return new Codec<>() {
      @Override
      public byte[] encode(T value) throws IOException {
        return encoder.apply(value);
      }

      @Override
      public T decode(byte[] bytes) throws IOException {
        return decoder.apply(bytes);
      }
    };
  }

  /**
   * Makes a codec of another type, such as {@code TEXT.map(Long::valueOf, Object::toString)}.
   *
   * @param parse runs after {@link #decode}
   * @param format runs before {@link #encode}
   * @param <U> the other type
   * @return the codec
   */
  default <U> Codec<U> map(Function<T, U> parse, Function<U, T> format) {
    Objects.requireNonNull(parse, "parse must not be null");
    Objects.requireNonNull(format, "format must not be null");
    return of(value -> encode(format.apply(value)), bytes -> parse.apply(decode(bytes)));
  }
}
