package io.raftlog.spring.internal.payloads;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.internal.shared.Buffers;
import io.raftlog.spring.RaftLogType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * Derives the names under which payload classes appear in the type header. The names are stored in
 * logs, so these rules must never change.
 */
public final class TypeNames {
  private static final ClassValue<List<String>> NAMES =
      new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
          return find(type);
        }
      };

  private TypeNames() {}

  /**
   * Returns the type names that a class accepts. The first name is the one that is written. Arrays,
   * collections, maps and JDK classes have no name.
   */
  public static List<String> of(Class<?> type) {
    return NAMES.get(type);
  }

  static boolean isDeclared(Class<?> type) {
    return annotationOf(type).isPresent();
  }

  /** Returns the supertype from which a class inherits its type name, or else the class itself. */
  static Class<?> sourceOf(Class<?> type) {
    return annotationOf(type).getSource() instanceof Class<?> annotated ? annotated : type;
  }

  /** Returns the names that are spelled out in a class's {@link RaftLogType}. */
  static List<String> explicit(Class<?> type) {
    MergedAnnotation<RaftLogType> declared = annotationOf(type);
    return declared.isPresent()
        ? Stream.concat(
                Stream.of(declared.getString("value")),
                Stream.of(declared.getStringArray("aliases")))
            .toList()
        : List.of();
  }

  static Class<?> classOf(Object value) {
    return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
  }

  private static MergedAnnotation<RaftLogType> annotationOf(Class<?> type) {
    return MergedAnnotations.from(type, SearchStrategy.TYPE_HIERARCHY).get(RaftLogType.class);
  }

  private static List<String> find(Class<?> type) {
    MergedAnnotation<RaftLogType> declared = annotationOf(type);
    if (declared.isPresent() && declared.getSource() instanceof Class<?> annotated) {
      RaftLogType annotation = declared.synthesize();
      List<String> names = new ArrayList<>(List.of(annotation.aliases()));
      names.add(0, annotation.value().isEmpty() ? annotated.getSimpleName() : annotation.value());
      names.add(type.getSimpleName());
      return List.copyOf(names);
    }
    boolean isContainer =
        type.isArray() || Iterable.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    return isContainer
            || type.isPrimitive()
            || type.isAnonymousClass()
            || type.getName().startsWith("java.")
        ? List.of()
        : List.of(ClassUtils.getUserClass(type).getSimpleName());
  }

  public static Message withTypeOf(Object value, Message message) {
    List<String> names = of(classOf(value));
    return names.isEmpty()
        ? message
        : message.withHeader(RaftLogType.HEADER, names.get(0).getBytes(UTF_8));
  }

  public static @Nullable String in(LogRecord record) {
    ByteBuffer name = Payloads.header(record, RaftLogType.HEADER);
    return name == null ? null : Buffers.textOf(name);
  }
}
