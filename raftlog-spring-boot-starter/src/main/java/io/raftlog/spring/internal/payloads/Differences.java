package io.raftlog.spring.internal.payloads;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the unknown fields and the absent primitives of one payload. Owned by the thread that
 * reads the payload.
 */
final class Differences {
  enum Kind {
    /** The payload has a field that the class does not read. */
    UNKNOWN,
    /** The payload lacks a primitive parameter of the class's constructor. */
    ABSENT,
    /** Like {@link #ABSENT}, and the class has no getter from which Jackson could write it. */
    NEVER_WRITTEN
  }

  record Difference(Kind kind, Class<?> type, String field) {}

  /** Limits the logged differences, because the names of unknown fields come from records. */
  static final int MAX_LOGGED = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(Differences.class);

  private final Set<Difference> found = new LinkedHashSet<>();

  void addUnknown(Object beanOrClass, String field) {
    Class<?> type = beanOrClass instanceof Class<?> given ? given : beanOrClass.getClass();
    add(new Difference(Kind.UNKNOWN, type, PayloadReader.cut(field)));
  }

  void add(Difference difference) {
    if (found.size() < MAX_LOGGED) {
      found.add(difference);
    }
  }

  boolean isEmpty() {
    return found.isEmpty();
  }

  List<String> describeNeverWritten() {
    return found.stream()
        .filter(each -> each.kind() == Kind.NEVER_WRITTEN)
        .map(Differences::describe)
        .toList();
  }

  /** Warns of each difference that is not in {@code logged} yet, and adds it to that set. */
  void logOnce(Set<Difference> logged) {
    for (Difference each : found) {
      if (logged.size() < MAX_LOGGED && logged.add(each)) {
        LOG.warn("{}", describe(each));
      }
    }
  }

  private static String describe(Difference difference) {
    String problem =
        switch (difference.kind()) {
          case UNKNOWN ->
              "is in a record, but the class does not read it; if the field was renamed, add @JsonAlias, and otherwise confirm with @JsonIgnoreProperties";
          case ABSENT ->
              "is absent from a record, so the constructor receives 0 or false, whatever the field's initializer; confirm with @JsonSetter(nulls = Nulls.AS_EMPTY), or reject such records with @JsonProperty(required = true)";
          case NEVER_WRITTEN ->
              "is never stored, so it reads as 0 or false; add a getter, or annotate the field with @JsonProperty";
        };
    return "the field \"%s\" of %s %s"
        .formatted(difference.field(), difference.type().getName(), problem);
  }
}
