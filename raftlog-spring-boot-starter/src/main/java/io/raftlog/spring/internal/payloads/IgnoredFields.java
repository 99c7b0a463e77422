package io.raftlog.spring.internal.payloads;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON fields that never count as renamed, because the class expects them.
 *
 * @param names the fields that the class lists as ignored
 * @param allUnknown whether the class has {@code ignoreUnknown} or {@link JsonAnySetter}
 */
record IgnoredFields(Set<String> names, boolean allUnknown) {
  /** Inspects the constructors, which Jackson's own search for an any-setter leaves out. */
  static boolean hasAnySetterParameter(Class<?> type) {
    return Stream.of(type.getDeclaredConstructors())
        .flatMap(constructor -> Stream.of(constructor.getParameters()))
        .map(parameter -> parameter.getAnnotation(JsonAnySetter.class))
        .anyMatch(annotation -> annotation != null && annotation.enabled());
  }

  IgnoredFields with(JsonIgnoreProperties.@Nullable Value ignorals) {
    if (ignorals == null) {
      return this;
    }
    Set<String> all = new HashSet<>(names);
    all.addAll(ignorals.findIgnoredForDeserialization());
    return new IgnoredFields(all, allUnknown || ignorals.getIgnoreUnknown());
  }
}
