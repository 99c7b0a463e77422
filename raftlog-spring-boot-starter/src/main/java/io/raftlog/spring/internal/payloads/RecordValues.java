package io.raftlog.spring.internal.payloads;

import io.raftlog.LogRecord;
import io.raftlog.spring.PayloadConverter;
import io.raftlog.spring.RaftLogListener.UnknownTypes;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Converts records back to objects outside a listener. A record of another type is never skipped or
 * converted by guessing, because a state that is built from it would be wrong. Thread-safe.
 */
public final class RecordValues {
  private final PayloadConverter converter;
  private final Map<Class<?>, PayloadReader> readers = new ConcurrentHashMap<>();

  public RecordValues(PayloadConverter converter) {
    this.converter = converter;
  }

  /** Throws {@link IllegalArgumentException} if no record can be converted to a class. */
  public void checkReadable(Class<?> type) {
    var unused = readerOf(type);
  }

  /** See {@link io.raftlog.spring.RaftLogTemplate#value}. */
  @SuppressWarnings("unchecked") // Class.cast would reject the wrapper of a primitive type.
  public <T> T read(LogRecord record, Class<T> type) {
    PayloadReader reader = readerOf(type);
    Object value;
    try {
      value = reader.read(record);
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException(cannotConvert(record, type) + e.getMessage(), e);
    }
    if (value == null) {
      throw new IllegalArgumentException(cannotConvert(record, type) + "its value is null");
    }
    if (value == PayloadReader.OTHER_TYPE || value instanceof PayloadReader.Skipped) {
      throw new IllegalArgumentException(
          cannotConvert(record, type)
              + "its type %s is not one of %s; add a class or a @RaftLogType alias for that type"
                  .formatted(
                      PayloadReader.cut(String.valueOf(TypeNames.in(record))), reader.typeNames()));
    }
    return (T) value;
  }

  /** With {@code SKIP}, the reader reports an unknown type without a listener's advice. */
  private PayloadReader readerOf(Class<?> type) {
    return readers.computeIfAbsent(
        type,
        same ->
            new PayloadReader(
                type,
                converter,
                false,
                new TypeRules(UnknownTypes.SKIP, false, new ConcurrentHashMap<>())));
  }

  private static String cannotConvert(LogRecord record, Class<?> type) {
    return "cannot convert the record at offset %s to %s: "
        .formatted(record.offset(), type.getName());
  }
}
