package io.raftlog.spring;

import io.raftlog.LogRecord;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.util.Assert;

/** Turns records into the arguments of a listener's method. Thread-safe. */
final class ListenerArguments {
  /** Reads one parameter's value from a record. */
  interface Reader {
    @Nullable Object read(LogRecord record) throws IOException;
  }

  private final List<Reader> readers = new ArrayList<>();
  private final boolean isBatch;

  /** Throws {@link IllegalArgumentException} for parameters that no record can fill. */
  ListenerArguments(Method method, Class<?> beanType, boolean isBatch, PayloadConverter converter) {
    this.isBatch = isBatch;
    int payloads = 0;
    for (MethodParameter parameter : new AnnotatedMethod(method).getMethodParameters()) {
      Type declared =
          GenericTypeResolver.resolveType(parameter.getGenericParameterType(), beanType);
      Type type = isBatch ? elementOf(declared) : declared;
      if (type.equals(LogRecord.class)) {
        readers.add(record -> record);
      } else {
        payloads++;
        Payloads.checkReadable(type, converter);
        readers.add(record -> Payloads.read(record, type, converter));
      }
    }
    Assert.isTrue(
        !readers.isEmpty() && payloads <= 1, "it must take a payload, a LogRecord, or both");
  }

  private static Type elementOf(Type list) {
    ResolvableType type = ResolvableType.forType(list);
    Assert.isTrue(
        type.toClass() == List.class && type.getGeneric().resolve() != null,
        "with batch = true each parameter is a List such as List<Order>, but one is "
            + list.getTypeName());
    Type element = type.getGeneric().getType();
    return element instanceof WildcardType wildcard ? wildcard.getUpperBounds()[0] : element;
  }

  /** Takes one record, unless the listener takes batches. */
  Object[] of(List<LogRecord> records) throws UnconvertibleException {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (LogRecord record : records) {
      rows.add(read(record));
    }
    return isBatch
        ? IntStream.range(0, readers.size()).mapToObj(index -> column(rows, index)).toArray()
        : rows.get(0).toArray();
  }

  private List<@Nullable Object> read(LogRecord record) throws UnconvertibleException {
    List<@Nullable Object> row = new ArrayList<>();
    try {
      for (Reader reader : readers) {
        row.add(reader.read(record));
      }
    } catch (IOException | RuntimeException e) {
      throw new UnconvertibleException(record.offset(), e);
    }
    return row;
  }

  private static List<@Nullable Object> column(List<List<@Nullable Object>> rows, int index) {
    List<@Nullable Object> column = new ArrayList<>();
    rows.forEach(row -> column.add(row.get(index)));
    return column;
  }
}
