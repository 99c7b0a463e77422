package io.raftlog.spring.internal.payloads;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import io.raftlog.internal.shared.RedactedException;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JacksonException;

/**
 * Describes a converter's exception by its class and the failed field. The exception's message is
 * left out, because it can quote the payload.
 */
final class ConversionFailures {
  private static final boolean HAS_JACKSON_2 =
      isPresent("com.fasterxml.jackson.databind.JsonMappingException");
  private static final boolean HAS_JACKSON_3 = isPresent("tools.jackson.databind.ObjectMapper");

  private ConversionFailures() {}

  private static boolean isPresent(String className) {
    return ClassUtils.isPresent(className, ConversionFailures.class.getClassLoader());
  }

  /** Returns the exception for a failed call, with a message and causes that are safe to log. */
  static IllegalArgumentException rejection(String prefix, Exception failure) {
    return new IllegalArgumentException(prefix + describe(failure), RedactedException.of(failure));
  }

  static String describe(Exception failure) {
    if (failure instanceof Payloads.MismatchException) {
      return String.valueOf(failure.getMessage());
    }
    if (NestedExceptionUtils.getMostSpecificCause(failure)
        instanceof ClassCheck.RejectedClassException rejected) {
      return String.valueOf(rejected.getMessage());
    }
    return failure.getClass().getName()
        + (HAS_JACKSON_2 ? Jackson2.detailsOf(failure) : "")
        + (HAS_JACKSON_3 ? Jackson3.detailsOf(failure) : "");
  }

  private static String at(String path) {
    return path.isEmpty() ? "" : " at $" + path;
  }

  /** Formats one step of a JSON path. A map's key is data, so it is hidden. */
  private static String step(@Nullable Object owner, @Nullable String field, int index) {
    if (field == null) {
      return "[" + (index < 0 ? "*" : index) + "]";
    }
    boolean isMap =
        owner instanceof Map
            || (owner instanceof Class<?> type && Map.class.isAssignableFrom(type));
    return "." + (isMap ? "*" : PayloadReader.cut(field));
  }

  /** Loaded only if Jackson 2 is present. */
  private static final class Jackson2 {
    static String detailsOf(Exception failure) {
      if (!(failure instanceof JsonMappingException mapping)) {
        return "";
      }
      String path =
          mapping.getPath().stream()
              .map(each -> step(each.getFrom(), each.getFieldName(), each.getIndex()))
              .collect(Collectors.joining());
      // A problem with a class's definition does not depend on any value.
      boolean isAboutClass = failure instanceof InvalidDefinitionException;
      return at(path) + (isAboutClass ? ": " + mapping.getOriginalMessage() : "");
    }
  }

  /** Loaded only if Jackson 3 is present. */
  private static final class Jackson3 {
    static String detailsOf(Exception failure) {
      if (!(failure instanceof JacksonException mapping)) {
        return "";
      }
      String path =
          mapping.getPath().stream()
              .map(each -> step(each.from(), each.getPropertyName(), each.getIndex()))
              .collect(Collectors.joining());
      boolean isAboutClass =
          failure instanceof tools.jackson.databind.exc.InvalidDefinitionException;
      return at(path) + (isAboutClass ? ": " + mapping.getOriginalMessage() : "");
    }
  }
}
