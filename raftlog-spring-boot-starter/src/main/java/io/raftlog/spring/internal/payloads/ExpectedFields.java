package io.raftlog.spring.internal.payloads;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftlog.spring.internal.payloads.Mapper.Annotated;
import io.raftlog.spring.internal.payloads.Mapper.Property;
import io.raftlog.spring.internal.payloads.Mapper.ReadClass;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The JSON fields of a class and of its unwrapped properties. Immutable once created. */
final class ExpectedFields {
  /** A field that is always written, unless it is in an unwrapped {@code part} that is null. */
  private record Required(String name, List<String> aliases, Set<String> part) {}

  private final Set<String> known = new HashSet<>();
  private final List<Required> required = new ArrayList<>();

  /** The getters of the fields that are written, but not read. */
  final Map<String, Method> computed = new HashMap<>();

  private final ReadChecks checks;
  private final boolean ignoresCase;
  private boolean allowsUnknown;

  /** The owner is the enclosing property, whose annotations can ignore further fields. */
  ExpectedFields(
      ReadChecks checks, ReadClass read, @Nullable Annotated owner, boolean ignoresCase) {
    this.checks = checks;
    this.ignoresCase = ignoresCase;
    add(read, owner, name -> name, false);
  }

  boolean isUnknown(String name) {
    return !allowsUnknown && !contains(known, name);
  }

  List<String> absentFrom(Set<String> given) {
    List<String> absent = new ArrayList<>();
    Predicate<String> isGiven = name -> contains(given, name);
    for (Required field : required) {
      if (!contains(given, field.name)
          && field.aliases.stream().noneMatch(isGiven)
          && (field.part.isEmpty() || field.part.stream().anyMatch(isGiven))) {
        absent.add(field.name);
      }
    }
    return absent;
  }

  private boolean contains(Set<String> names, String name) {
    return names.contains(name) || (ignoresCase && names.stream().anyMatch(name::equalsIgnoreCase));
  }

  private void add(
      ReadClass read, @Nullable Annotated owner, UnaryOperator<String> rename, boolean isPart) {
    Set<String> ignored = new HashSet<>(read.ignored());
    allowsUnknown |= read.hasAnySetter();
    Optional.ofNullable(read.ignorals()).ifPresent(each -> ignore(each, ignored));
    ignoreAsDeclared(read.annotated(), ignored);
    Optional.ofNullable(owner).ifPresent(each -> ignoreAsDeclared(each, ignored));
    Map<String, Property> unread = new HashMap<>();
    ClassCheck.written(checks.plain, read.type()).forEach(each -> unread.put(each.name(), each));
    Set<String> own = new HashSet<>();
    unread.keySet().forEach(name -> own.add(rename.apply(name)));
    for (Property input : read.properties()) {
      String name = rename.apply(input.name());
      own.add(name);
      own.addAll(input.aliases());
      // An external type id is a field of this object.
      input.annotated().find(JsonTypeInfo.class).ifPresent(id -> own.add(rename.apply(nameOf(id))));
      if (input.isGetter() || ignored.contains(input.name()) || input.has(JacksonInject.class)) {
        continue;
      }
      Property output = unread.remove(input.name());
      JsonUnwrapped unwrapped = input.annotated().get(JsonUnwrapped.class);
      if (unwrapped != null && unwrapped.enabled()) {
        ReadClass part = checks.describe(input.type());
        if (part == null || part.properties().isEmpty()) {
          allowsUnknown = true; // Only the part's deserializer knows its fields.
        } else {
          add(
              part,
              input.annotated(),
              inner -> rename.apply(unwrapped.prefix() + inner + unwrapped.suffix()),
              true);
        }
      } else if (input.type().isPrimitive()) {
        required.add(new Required(name, input.aliases(), Set.of()));
      } else if (output != null && !mayOmit(output, read)) {
        required.add(new Required(name, input.aliases(), isPart ? own : Set.of()));
      }
    }
    for (Property output : unread.values()) {
      if (output.member() instanceof Method getter && !ignored.contains(output.name())) {
        computed.put(rename.apply(output.name()), getter);
      }
    }
    known.addAll(own);
    ignored.forEach(name -> known.add(rename.apply(name)));
  }

  private static boolean mayOmit(Property output, ReadClass owner) {
    var ofClass = JsonInclude.Value.from(owner.annotated().get(JsonInclude.class));
    var ofField = JsonInclude.Value.from(output.annotated().get(JsonInclude.class));
    var rule = output.inclusion().withOverrides(ofClass.withOverrides(ofField));
    return !Set.of(Include.ALWAYS, Include.USE_DEFAULTS).contains(rule.getValueInclusion());
  }

  /** A type id is ignored too, because Jackson may consume it before it reads the object. */
  private void ignoreAsDeclared(Annotated annotated, Set<String> ignored) {
    ignore(JsonIgnoreProperties.Value.from(annotated.get(JsonIgnoreProperties.class)), ignored);
    allowsUnknown |= annotated.get(JsonIncludeProperties.class) != null;
    annotated.find(JsonTypeInfo.class).ifPresent(id -> ignored.add(nameOf(id)));
    annotated.find(JsonIdentityInfo.class).ifPresent(id -> ignored.add(id.property()));
  }

  private void ignore(JsonIgnoreProperties.Value ignorals, Set<String> ignored) {
    ignored.addAll(ignorals.getIgnored());
    allowsUnknown |= ignorals.getIgnoreUnknown();
  }

  private static String nameOf(JsonTypeInfo typeId) {
    return typeId.property().isEmpty()
        ? String.valueOf(typeId.use().getDefaultPropertyName())
        : typeId.property();
  }
}
