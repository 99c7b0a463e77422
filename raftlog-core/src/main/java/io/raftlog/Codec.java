package io.raftlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;

/**
 * Serializes and deserializes the commands or responses of a {@link TypedStateMachine}. A codec
 * must be thread-safe, and must not block: it also validates commands on the thread that serves a
 * member's clients.
 *
 * <p>The bytes are stored in the log, so later releases must be able to decode them. Equal values
 * must encode to equal bytes on every node, because a retried request is compared by its bytes.
 *
 * @param <T> the type of the values, which are never null
 */
public interface Codec<T> {
  /** Encodes text as UTF-8. Rejects malformed bytes and unpaired surrogates. */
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
   * Decodes a value. Reject unknown types and fields: a node that ignored them would apply a
   * different command than the newer release that wrote it.
   *
   * @param bytes a copy, which the value may keep
   * @return the value
   * @throws IOException if the bytes are not a valid value; an unchecked exception means the same
   */
  T decode(byte[] bytes) throws IOException;

  /**
   * Creates a codec from two functions, such as Jackson's {@code writeValueAsBytes} and {@code
   * readValue}.
   *
   * @param encoder converts a value to bytes
   * @param decoder converts bytes to a value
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
   * Derives a codec for another type, for example {@code TEXT.map(Long::valueOf,
   * Object::toString)}.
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
