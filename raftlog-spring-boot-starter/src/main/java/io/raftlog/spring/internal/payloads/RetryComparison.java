package io.raftlog.spring.internal.payloads;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;

import io.raftlog.Message;
import io.raftlog.internal.shared.Buffers;
import io.raftlog.spring.PayloadConverter;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Recognizes a retry whose payload has other bytes. The order within {@code Set.of} and {@code
 * Map.of} depends on the JVM, and another release may have added or removed an unset field. In
 * doubt, a payload is not a retry. Thread-safe.
 *
 * @param type the class as which both payloads are read
 */
public record RetryComparison(Class<?> type, PayloadConverter converter) {
  private static final Pattern ORDERED_TYPES =
      Pattern.compile("java\\.util\\.(LinkedHash|Sequenced)");

  /** The value of a field whose type {@link #keepsOrder}. */
  private record Ordered(@Nullable Object value) {}

  /** Returns null if the application has chosen the bytes or their order itself. */
  public static @Nullable RetryComparison of(Object value, PayloadConverter converter) {
    if (value instanceof Message
        || value instanceof ByteBuffer
        || value instanceof LinkedHashSet
        || !Payloads.needsConverter(value.getClass())) {
      return null;
    }
    // A converter cannot create the JDK's private collection classes.
    Class<?> type =
        isOfJdk(value) && value instanceof Map
            ? Map.class
            : isOfJdk(value) && value instanceof Set ? Set.class : value.getClass();
    return new RetryComparison(type, converter);
  }

  /** Whether two payloads are read as the same value, and reading hides no difference. */
  public boolean isRetry(ByteBuffer stored, ByteBuffer retried) {
    byte[] first = Buffers.bytesOf(stored);
    byte[] second = Buffers.bytesOf(retried);
    boolean isJson = converter instanceof JsonConverters.Json;
    try {
      // Equal JSON of other bytes has numbers that differ beyond the precision of a double.
      if (!haveSameBytes(first, second) && (!isJson || Objects.equals(json(first), json(second)))) {
        return false;
      }
      Object value = converter.read(second, type);
      return value != null
          && isReadWhole(second, value)
          && new Contents().areEqual(converter.read(first, type), value)
          // The class may drop or round a value when it reads it.
          && (!isJson || haveSameJson(first, second, scalar -> scalar));
    } catch (IOException | RuntimeException e) {
      return false; // The value is unreadable or has a cycle, so only equal bytes prove a retry.
    }
  }

  /** Whether a type is, or contains, a set or map whose order has a meaning. */
  private static boolean keepsOrder(Type type) {
    return ORDERED_TYPES.matcher(type.getTypeName()).find();
  }

  /**
   * Writes a value again, because a field that reading drops could hold a difference. JSON only
   * needs the same structure, because reading may change a value's form.
   */
  private boolean isReadWhole(byte[] payload, Object value) throws IOException {
    byte[] written = converter.write(value);
    return haveSameBytes(payload, written)
        || (converter instanceof JsonConverters.Json
            && haveSameJson(payload, written, scalar -> true));
  }

  /** Compares JSON in any order, apart from unset fields, and after mapping each scalar. */
  private boolean haveSameJson(byte[] first, byte[] second, UnaryOperator<Object> scalars)
      throws IOException {
    return withoutUnset(json(first), scalars).equals(withoutUnset(json(second), scalars));
  }

  private @Nullable Object json(byte[] payload) throws IOException {
    return converter.read(payload, Object.class);
  }

  private static Object withoutUnset(@Nullable Object json, UnaryOperator<Object> scalars) {
    if (json instanceof Map<?, ?> fields) {
      return fields.entrySet().stream()
          .filter(field -> !isUnset(field.getValue()))
          .collect(toMap(Map.Entry::getKey, field -> withoutUnset(field.getValue(), scalars)));
    }
    if (json instanceof List<?> elements) {
      return List.of(
          elements.stream().collect(groupingBy(each -> withoutUnset(each, scalars), counting())));
    }
    return json == null ? Optional.empty() : scalars.apply(json);
  }

  private static boolean isUnset(@Nullable Object json) {
    return json == null
        || json.equals(false)
        || (json instanceof Number number && number.doubleValue() == 0);
  }

  private static boolean haveSameBytes(byte[] first, byte[] second) {
    return first.length == second.length && Arrays.equals(sorted(first), sorted(second));
  }

  private static byte[] sorted(byte[] bytes) {
    byte[] copy = bytes.clone();
    Arrays.sort(copy);
    return copy;
  }

  private static boolean isOfJdk(Object value) {
    return value.getClass().getName().startsWith("java.");
  }

  /**
   * Compares values field by field, because the application's {@code equals} may compare only an
   * id. Not thread-safe.
   */
  private static final class Contents {
    /** The values that contain the current value. */
    private final Set<Object> parents = Collections.newSetFromMap(new IdentityHashMap<>());

    boolean areEqual(@Nullable Object first, @Nullable Object second) {
      return of(first, false).equals(of(second, false));
    }

    private Object of(@Nullable Object value, boolean isOrdered) {
      if (value instanceof Ordered field) {
        return of(field.value(), true);
      }
      if (value == null) {
        return Optional.empty();
      }
      List<?> parts = partsOf(value);
      if (parts == null) {
        return value;
      }
      Assert.isTrue(parents.add(value), "the value has a cycle");
      Stream<Object> contents = parts.stream().map(part -> of(part, isOrdered && isOfJdk(value)));
      boolean isUnordered = !isOrdered && (value instanceof Set || value instanceof Map);
      Object content =
          isUnordered ? contents.collect(groupingBy(each -> each, counting())) : contents.toList();
      parents.remove(value);
      return content;
    }

    /** Returns the elements or fields of a value, or null if its {@code equals} can be trusted. */
    private static @Nullable List<?> partsOf(Object value) {
      List<@Nullable Object> parts = new ArrayList<>();
      if (value instanceof Map<?, ?> map) {
        map.forEach((key, each) -> parts.add(new AbstractMap.SimpleImmutableEntry<>(key, each)));
      } else if (value instanceof Collection<?> collection) {
        parts.addAll(collection);
      } else if (value instanceof Map.Entry<?, ?> entry) {
        parts.add(entry.getKey());
        parts.add(entry.getValue());
      } else if (value instanceof Optional<?> optional) {
        parts.add(optional.orElse(null));
      } else if (value instanceof byte[] bytes) {
        parts.add(ByteBuffer.wrap(bytes));
      } else if (value.getClass().isArray()) {
        parts.addAll(Arrays.asList(ObjectUtils.toObjectArray(value)));
      } else if (value instanceof Enum<?> || isOfJdk(value)) {
        return null;
      } else {
        parts.add(value.getClass());
        ReflectionUtils.doWithFields(
            value.getClass(),
            field -> {
              ReflectionUtils.makeAccessible(field);
              Object content = field.get(value);
              parts.add(keepsOrder(field.getGenericType()) ? new Ordered(content) : content);
            },
            field -> !Modifier.isStatic(field.getModifiers()));
      }
      return parts;
    }
  }
}
