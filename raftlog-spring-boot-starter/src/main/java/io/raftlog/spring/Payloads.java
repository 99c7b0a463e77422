package io.raftlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.LogRecord;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts text and bytes, and leaves other types to a {@link PayloadConverter}. */
final class Payloads {
  private Payloads() {}

  static byte[] write(Object value, PayloadConverter converter) {
    if (value instanceof byte[] bytes) {
      return bytes;
    }
    if (value instanceof ByteBuffer buffer) {
      return copy(buffer);
    }
    try {
      return value instanceof String text ? text.getBytes(UTF_8) : converter.write(value);
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException(
          "cannot convert " + value.getClass().getName() + " to a payload: " + e.getMessage(), e);
    }
  }

  static boolean needsConverter(Type type) {
    return !Set.of(LogRecord.class, byte[].class, ByteBuffer.class, String.class).contains(type);
  }

  static @Nullable Object read(LogRecord record, Type type, PayloadConverter converter)
      throws IOException {
    if (type.equals(LogRecord.class)) {
      return record;
    }
    if (type.equals(ByteBuffer.class)) {
      return record.payload();
    }
    if (type.equals(String.class)) {
      return UTF_8.newDecoder().decode(record.payload()).toString();
    }
    return type.equals(byte[].class)
        ? record.payloadBytes()
        : converter.read(record.payloadBytes(), type);
  }

  static byte[] copy(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
