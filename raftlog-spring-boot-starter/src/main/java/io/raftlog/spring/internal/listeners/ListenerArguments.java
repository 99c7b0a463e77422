package io.raftlog.spring.internal.listeners;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Batch;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.internal.shared.Buffers;
import io.raftlog.spring.PayloadConverter;
import io.raftlog.spring.RaftLogHeader;
import io.raftlog.spring.RaftLogKey;
import io.raftlog.spring.internal.payloads.PayloadReader;
import io.raftlog.spring.internal.payloads.Payloads;
import io.raftlog.spring.internal.payloads.TypeRules;
import io.raftlog.spring.internal.payloads.UnconvertibleException;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.CollectionFactory;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.util.Assert;

/** Turns records into the arguments of a listener's method. Thread-safe. */
final class ListenerArguments {
  /** Reads one parameter's value from a record. */
  interface Reader {
    @Nullable Object read(LogRecord record) throws IOException;
  }

  private static final ConversionService TEXT = DefaultConversionService.getSharedInstance();

  private final List<Reader> readers = new ArrayList<>();
  private final boolean isBatch;
  private final TypeRules rules;
  private @Nullable PayloadReader payloadReader;
  private int payloadIndex = -1;
  private int batchIndex = -1;

  /**
   * Creates a reader for each parameter of a method. Throws {@link IllegalArgumentException} if a
   * parameter cannot be filled from any record.
   */
  ListenerArguments(
      Method method,
      Class<?> beanType,
      boolean isBatch,
      UnaryOperator<String> names,
      PayloadConverter converter,
      TypeRules rules) {
    this.isBatch = isBatch;
    this.rules = rules;
    int payloads = 0;
    for (MethodParameter parameter : new AnnotatedMethod(method).getMethodParameters()) {
      Type declared = resolve(parameter.getGenericParameterType(), beanType);
      if (declared.equals(Batch.class)) {
        Assert.isTrue(isBatch, "a Batch parameter needs batch = true");
        Assert.isTrue(batchIndex < 0, "it must take at most one Batch");
        batchIndex = readers.size();
        readers.add(record -> record);
        continue;
      }
      Type type = isBatch ? elementOf(declared) : declared;
      RaftLogHeader header = parameter.getParameterAnnotation(RaftLogHeader.class);
      if (header != null) {
        String name = names.apply(header.value());
        readers.add(headerReader(name, type));
      } else if (parameter.hasParameterAnnotation(RaftLogKey.class)) {
        readers.add(partReader("key", LogRecord::key, type));
      } else if (type.equals(LogRecord.class)) {
        readers.add(record -> record);
      } else {
        payloads++;
        payloadIndex = readers.size();
        payloadReader = new PayloadReader(type, converter, rules);
        readers.add(payloadReader::read);
      }
    }
    Assert.isTrue(
        !readers.isEmpty() && payloads <= 1,
        "it must take a payload, a LogRecord, or both; other parameters need @RaftLogKey or @RaftLogHeader");
  }

  boolean takesBatch() {
    return batchIndex >= 0;
  }

  TypeRules rules() {
    return rules;
  }

  /** Returns the reader of the payload parameter, if the method has one. */
  Optional<PayloadReader> payload() {
    return Optional.ofNullable(payloadReader);
  }

  /** Finds a record's key or one of its headers. */
  private interface Part {
    @Nullable ByteBuffer of(LogRecord record);
  }

  /** A collection or an array receives all values of a header, and any other type the last. */
  private static Reader headerReader(String name, Type type) {
    String what = "header " + name;
    ResolvableType declared = ResolvableType.forType(type);
    boolean isOptional = declared.toClass() == Optional.class;
    ResolvableType target = isOptional ? declared.getGeneric() : declared;
    if (!holdsSeveral(target.toClass())) {
      return partReader(what, record -> Payloads.header(record, name), type);
    }
    Class<?> element =
        (target.isArray() ? target.getComponentType() : target.asCollection().getGeneric())
            .toClass();
    checkConvertible(what, element, type);
    return record -> {
      List<@Nullable Object> values = new ArrayList<>();
      for (Header header : record.headers()) {
        if (header.name().equals(name)) {
          values.add(convert(what, header.value(), element));
        }
      }
      Object all = collect(values, target.toClass(), element);
      return isOptional ? Optional.of(all).filter(unused -> !values.isEmpty()) : all;
    };
  }

  private static boolean holdsSeveral(Class<?> type) {
    return Collection.class.isAssignableFrom(type) || (type.isArray() && type != byte[].class);
  }

  private static Object collect(List<@Nullable Object> values, Class<?> type, Class<?> element) {
    if (type.isArray()) {
      Object array = Array.newInstance(element, values.size());
      for (int index = 0; index < values.size(); index++) {
        Array.set(array, index, values.get(index));
      }
      return array;
    }
    // For a plain Collection, Spring would create a set, which drops repeated values.
    if (type.isInstance(values)) {
      return values;
    }
    Collection<@Nullable Object> collection =
        CollectionFactory.createCollection(type, element, values.size());
    collection.addAll(values);
    return collection;
  }

  /** Rejects a collection or an array for one value, which Spring would split at its commas. */
  private static void checkConvertible(String what, Class<?> target, Type declared) {
    Assert.isTrue(
        target == ByteBuffer.class
            || (!holdsSeveral(target) && TEXT.canConvert(String.class, target)),
        "the %s cannot be converted to %s; declare the parameter as String or byte[]"
            .formatted(what, declared.getTypeName()));
  }

  private static Reader partReader(String what, Part part, Type type) {
    ResolvableType declared = ResolvableType.forType(type);
    boolean isOptional = declared.toClass() == Optional.class;
    Class<?> target = (isOptional ? declared.getGeneric() : declared).toClass();
    checkConvertible(what, target, type);
    return record -> {
      ByteBuffer bytes = part.of(record);
      Object value = bytes == null ? null : convert(what, bytes, target);
      if (value == null && target.isPrimitive()) {
        throw new Payloads.MismatchException("the record has no " + what, null);
      }
      return isOptional ? Optional.ofNullable(value) : value;
    };
  }

  private static @Nullable Object convert(String what, ByteBuffer bytes, Class<?> target)
      throws IOException {
    if (target == ByteBuffer.class) {
      return bytes;
    }
    if (target == byte[].class) {
      return Buffers.bytesOf(bytes);
    }
    try {
      return TEXT.convert(UTF_8.newDecoder().decode(bytes).toString(), target);
    } catch (IOException | RuntimeException e) {
      throw new Payloads.MismatchException(
          "cannot convert the %s to %s".formatted(what, target.getName()), e);
    }
  }

  /**
   * Spring alone would resolve {@code T} to a raw class, such as {@code List} for a list of orders.
   */
  private static Type resolve(Type parameter, Class<?> beanType) {
    Type argument =
        parameter instanceof TypeVariable<?> variable
            ? GenericTypeResolver.getTypeVariableMap(beanType).get(variable)
            : null;
    return GenericTypeResolver.resolveType(argument == null ? parameter : argument, beanType);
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

  /**
   * Returns the arguments of one call, or null if the listener receives none of the records. Adds
   * the records of unknown types to {@code skipped}.
   */
  Object @Nullable [] of(List<LogRecord> records, List<PayloadReader.Skipped> skipped)
      throws UnconvertibleException {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (LogRecord record : records) {
      List<@Nullable Object> row = read(record, skipped);
      if (row != null) {
        rows.add(row);
      }
    }
    if (rows.isEmpty()) {
      return null;
    }
    return isBatch
        ? IntStream.range(0, readers.size())
            .mapToObj(index -> index == batchIndex ? Batch.of(records) : column(rows, index))
            .toArray()
        : rows.get(0).toArray();
  }

  /**
   * Returns the parameter values for one record, or null if the listener does not receive that
   * record. Reads the payload first, because a record of another type is to be ignored, and must
   * not fail for lacking the key or a header.
   */
  private @Nullable List<@Nullable Object> read(
      LogRecord record, List<PayloadReader.Skipped> skipped) throws UnconvertibleException {
    List<@Nullable Object> row = new ArrayList<>();
    try {
      Object payload = payloadIndex < 0 ? null : readers.get(payloadIndex).read(record);
      if (payload instanceof PayloadReader.Skipped unknown) {
        skipped.add(unknown);
        return null;
      }
      if (payload == PayloadReader.OTHER_TYPE) {
        return null;
      }
      if (payload == null && payloadIndex >= 0 && isBatch) {
        throw new Payloads.MismatchException(
            "the payload is null, which is not allowed in a batch", null);
      }
      for (int index = 0; index < readers.size(); index++) {
        row.add(index == payloadIndex ? payload : readers.get(index).read(record));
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
