package io.raftlog.spring;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftlog.LogRecord;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Tells whether a record's JSON would leave an object of a class almost empty. In doubt it would
 * not, so the listener gets the record. Thread-safe.
 */
record PayloadShape(Class<?> type, List<Slot> slots, PayloadConverter converter) {
  /** A field, its names in JSON, and its value when the JSON lacks it. */
  record Slot(Field field, Set<String> names, @Nullable Object empty) {}

  /** Returns null if the converter is not Jackson, or the class has no fields to compare. */
  static @Nullable PayloadShape of(Type type, PayloadConverter converter) {
    if (!(converter instanceof JsonConverters.Json)) {
      return null;
    }
    Class<?> raw = ResolvableType.forType(type).toClass();
    Object blank = tryReadBlank(type, converter);
    List<Slot> slots = new ArrayList<>();
    try {
      ReflectionUtils.doWithFields(
          raw,
          field -> slots.add(slotOf(field, blank)),
          field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
    } catch (RuntimeException e) {
      return null; // A module does not open the class or a superclass.
    }
    return slots.isEmpty() ? null : new PayloadShape(raw, slots, converter);
  }

  private static @Nullable Object tryReadBlank(Type type, PayloadConverter converter) {
    try {
      return converter.read(new byte[] {'{', '}'}, type);
    } catch (IOException | RuntimeException e) {
      return null; // The class requires some field.
    }
  }

  private static Slot slotOf(Field field, @Nullable Object blank) throws IllegalAccessException {
    field.setAccessible(true);
    List<String> names = new ArrayList<>(List.of(field.getName()));
    JsonProperty property = field.getAnnotation(JsonProperty.class);
    if (property != null) {
      names.add(property.value());
    }
    JsonAlias alias = field.getAnnotation(JsonAlias.class);
    if (alias != null) {
      names.addAll(List.of(alias.value()));
    }
    Object zero = Array.get(Array.newInstance(field.getType(), 1), 0);
    return new Slot(field, normalized(names), blank == null ? zero : field.get(blank));
  }

  /** Makes the names of all of Jackson's naming strategies equal. */
  private static Set<String> normalized(Collection<?> names) {
    return names.stream()
        .map(name -> name.toString().replace("_", "").replace("-", "").replace(".", ""))
        .map(name -> name.toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  /**
   * Whether a record lacks at least half of the fields. Values alone cannot tell, since a field may
   * have its default. Names alone cannot either, since a setter may fill a field of any name.
   *
   * @param value what was read from the record; null if that has failed
   */
  boolean isMostlyMissingFrom(LogRecord record, @Nullable Object value) {
    try {
      Set<String> given = namesIn(record.payloadBytes());
      long filled = 0;
      for (Slot slot : slots) {
        if (!Collections.disjoint(slot.names(), given)
            || (value != null && !Objects.deepEquals(slot.field().get(value), slot.empty()))) {
          filled++;
        }
      }
      if (2 * filled > slots.size()) {
        return false;
      }
      if (value == null) {
        return true;
      }
      // A field that the mapper itself leaves out, such as a null, is not missing.
      Set<String> written = namesIn(converter.write(value));
      filled = Math.max(filled, written.stream().filter(given::contains).count());
      return value.getClass() == type && 2 * filled <= Math.min(slots.size(), written.size());
    } catch (IOException | IllegalAccessException | RuntimeException e) {
      return false;
    }
  }

  private Set<String> namesIn(byte[] json) throws IOException {
    return normalized(
        ((Map<?, ?>) Objects.requireNonNull(converter.read(json, Map.class))).keySet());
  }
}
