package io.raftlog.spring.internal.payloads;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftlog.LogRecord;
import io.raftlog.spring.PayloadConverter;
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

/** Compares the fields of a class with the fields in a record's payload. Thread-safe. */
record PayloadShape(Class<?> type, List<DataField> fields, PayloadConverter converter) {
  /** A field, its names in JSON, and its value when the JSON lacks it. */
  record DataField(Field field, Set<String> names, @Nullable Object empty, boolean isIgnored) {
    boolean isFilled(Set<String> given, @Nullable Object value) {
      return !Collections.disjoint(names, given)
          || (value != null && !Objects.deepEquals(ReflectionUtils.getField(field, value), empty));
    }
  }

  /** Inspects the fields of a type. Returns null if they are not accessible by reflection. */
  static @Nullable PayloadShape of(Type type, PayloadConverter converter) {
    boolean isJackson = converter instanceof JsonConverters.Json;
    Class<?> raw = ResolvableType.forType(type).toClass();
    Object blank = converter instanceof JsonConverters.Json json ? tryReadBlank(type, json) : null;
    List<DataField> fields = new ArrayList<>();
    try {
      ReflectionUtils.doWithFields(
          raw, field -> fields.add(describe(field, blank, isJackson)), PayloadShape::isData);
    } catch (RuntimeException e) {
      // Reflection has failed, because the module of the class or of a superclass does not open its
      // package.
      return null;
    }
    return new PayloadShape(raw, fields, converter);
  }

  private static @Nullable Object tryReadBlank(Type type, JsonConverters.Json converter) {
    try {
      return converter.readUnchanged(new byte[] {'{', '}'}, type);
    } catch (IOException | RuntimeException e) {
      // The class cannot be created from an empty JSON object, so its default field values are
      // unknown.
      return null;
    }
  }

  private static DataField describe(Field field, @Nullable Object blank, boolean isJackson)
      throws IllegalAccessException {
    field.setAccessible(true);
    List<String> names = new ArrayList<>(List.of(field.getName()));
    // Read Jackson's annotations only if Jackson is the converter. With a custom converter, they
    // may not be on the class path.
    JsonProperty property = isJackson ? field.getAnnotation(JsonProperty.class) : null;
    if (property != null) {
      names.add(property.value());
    }
    JsonAlias alias = isJackson ? field.getAnnotation(JsonAlias.class) : null;
    if (alias != null) {
      names.addAll(List.of(alias.value()));
    }
    Object zero = Array.get(Array.newInstance(field.getType(), 1), 0);
    return new DataField(
        field,
        normalized(names),
        blank == null ? zero : field.get(blank),
        isJackson && field.isAnnotationPresent(JsonIgnore.class));
  }

  /**
   * Normalizes field names by removing separators and case, so that they compare equal under all of
   * Jackson's naming strategies.
   */
  private static Set<String> normalized(Collection<?> names) {
    return names.stream()
        .map(name -> name.toString().replace("_", "").replace("-", "").replace(".", ""))
        .map(name -> name.toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  /**
   * Whether a record lacks at least half of the class's fields. Checks both JSON names and field
   * values, because a field may be set to its default value, and a setter may fill a field with
   * another name.
   *
   * @param value the converted payload; null if the conversion failed
   */
  boolean isMostlyMissingFrom(LogRecord record, @Nullable Object value) {
    if (fields.isEmpty() || !(converter instanceof JsonConverters.Json)) {
      return false;
    }
    try {
      Set<String> given = namesIn(record.payloadBytes());
      long filled = fields.stream().filter(field -> field.isFilled(given, value)).count();
      if (2 * filled > fields.size()) {
        return false;
      }
      if (value == null) {
        return true;
      }
      // Serialize the value again to see which fields the mapper writes. A field that the mapper
      // omits, such as a null, does not count as missing.
      Set<String> written = namesIn(converter.write(value));
      filled = Math.max(filled, written.stream().filter(given::contains).count());
      return value.getClass() == type && 2 * filled <= Math.min(fields.size(), written.size());
    } catch (IOException | RuntimeException e) {
      return false;
    }
  }

  /**
   * Whether a record provides every field of this class. Returns false for a class without fields,
   * which would otherwise match every record.
   *
   * @param value the converted payload; null if the conversion failed
   * @param source the record's own class. Its fields count as provided, since a writer may omit
   *     nulls and defaults
   */
  boolean isCompleteIn(LogRecord record, @Nullable Object value, Class<?> source) {
    List<String> names = new ArrayList<>();
    ReflectionUtils.doWithFields(source, field -> names.add(field.getName()), PayloadShape::isData);
    if (converter instanceof JsonConverters.Json) {
      try {
        names.addAll(namesIn(record.payloadBytes()));
      } catch (IOException | RuntimeException e) {
        return value != null; // The payload is not a JSON object, so it has no fields to compare.
      }
    }
    Set<String> given = normalized(names);
    return !fields.isEmpty()
        && fields.stream().allMatch(field -> field.isIgnored() || field.isFilled(given, value));
  }

  private static boolean isData(Field field) {
    return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
  }

  private Set<String> namesIn(byte[] json) throws IOException {
    return normalized(
        ((Map<?, ?>) Objects.requireNonNull(converter.read(json, Map.class))).keySet());
  }
}
