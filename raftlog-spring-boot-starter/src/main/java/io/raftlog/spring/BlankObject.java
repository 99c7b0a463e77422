package io.raftlog.spring;

import io.raftlog.LogRecord;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * What Jackson makes of JSON that has none of a class's fields. In doubt a record is not blank, so
 * the listener gets it. Thread-safe.
 *
 * @param names of the fields, in Java and in JSON
 */
record BlankObject(
    Object blank, List<Field> fields, Set<Object> names, PayloadConverter converter) {
  /** Returns null if the class has no fields, or cannot be read without them. */
  static @Nullable BlankObject of(Type type, PayloadConverter converter) {
    try {
      Object blank =
          converter instanceof JsonConverters.Json
              ? converter.read(new byte[] {'{', '}'}, type)
              : null;
      if (blank == null) {
        return null;
      }
      List<Field> fields = new ArrayList<>();
      ReflectionUtils.doWithFields(
          blank.getClass(), fields::add, field -> !Modifier.isStatic(field.getModifiers()));
      Set<Object> names = new HashSet<>(namesIn(converter.write(blank), converter));
      for (Field field : fields) {
        field.setAccessible(true);
        names.add(field.getName());
      }
      return fields.isEmpty() ? null : new BlankObject(blank, fields, names, converter);
    } catch (IOException | RuntimeException e) {
      return null;
    }
  }

  private static Set<?> namesIn(byte[] json, PayloadConverter converter) throws IOException {
    return ((Map<?, ?>) Objects.requireNonNull(converter.read(json, Map.class))).keySet();
  }

  /**
   * Whether a record has given nothing to the value that was read from it. Values alone cannot
   * tell, since a field may have its default. Names alone cannot either, since a field may have an
   * alias.
   */
  boolean isAllThatRemains(LogRecord record, Object value) {
    try {
      for (Field field : fields) {
        if (!Objects.deepEquals(field.get(value), field.get(blank))) {
          return false;
        }
      }
      return value.getClass() == blank.getClass()
          && Collections.disjoint(namesIn(record.payloadBytes(), converter), names);
    } catch (IOException | IllegalAccessException | RuntimeException e) {
      return false;
    }
  }
}
