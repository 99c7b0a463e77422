package io.raftlog.spring.internal.payloads;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An exception of either Jackson version.
 *
 * @param type the class that Jackson failed to create, if the exception names it
 * @param defect Jackson's message if a class's definition is invalid. Any other message can quote
 *     the payload, so it is null
 */
record JacksonFailure(Kind kind, @Nullable Class<?> type, String path, @Nullable String defect) {
  enum Kind {
    UNKNOWN_TYPE_ID,
    MISSING_TYPE_ID,
    MISMATCHED_INPUT,
    OTHER
  }

  static final JacksonFailure NONE = new JacksonFailure(Kind.OTHER, null, "", null);

  /** Returns {@link #NONE} for an exception that is not Jackson's. */
  static JacksonFailure of(Exception failure) {
    JacksonFailure found = JsonConverters.HAS_JACKSON_2 ? Jackson2.failureOf(failure) : NONE;
    return JsonConverters.HAS_JACKSON_3 && found.equals(NONE) ? Jackson3.failureOf(failure) : found;
  }

  /** Whether no payload can be converted to this class. */
  boolean isDefectOf(Class<?> other) {
    return defect != null && type == other;
  }

  /**
   * Whether the payload's type id names no subtype of {@code base}. A missing type id, or an
   * unknown type id in a nested value, does not count.
   */
  boolean isUnknownSubtype(Class<?> base) {
    return kind == Kind.UNKNOWN_TYPE_ID && path.isEmpty() && type == base;
  }

  /** Whether a missing or unknown type id kept Jackson from choosing a subtype of {@code base}. */
  boolean selectsNoSubtype(Class<?> base) {
    return path.isEmpty()
        && kind != Kind.OTHER
        && (kind != Kind.MISMATCHED_INPUT || (type == base && AcceptedTypes.isAbstract(base)));
  }

  /** Formats one step of a JSON path. A map's key is data, so it is hidden. */
  static String step(@Nullable Object owner, @Nullable String field, int index) {
    if (field == null) {
      return "[" + (index < 0 ? "*" : index) + "]";
    }
    boolean isMap =
        owner instanceof Map
            || (owner instanceof Class<?> type && Map.class.isAssignableFrom(type));
    return "." + (isMap ? "*" : PayloadReader.cut(field));
  }

  /** Returns the JSON path and the defect, which are safe to log. */
  String details() {
    return (path.isEmpty() ? "" : " at $" + path) + (defect == null ? "" : ": " + defect);
  }
}
