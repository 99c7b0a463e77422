package io.raftlog.spring;

import io.raftlog.LogRecord;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;

/**
 * Reads a listener's payload parameter, with regard to the record's type header. The header only
 * chooses among the classes that the parameter permits; no class is loaded by name. Thread-safe.
 *
 * <p>When the header names another type than the parameter's:
 *
 * <ul>
 *   <li>A sealed type fails. The name may be that of a newer release, whose records must not be
 *       lost.
 *   <li>A class with {@link RaftLogType} passes over the record.
 *   <li>Any other class may be meant as a view of that type, so it reads the record. It passes over
 *       the record only if that lacks at least half of its fields.
 * </ul>
 */
final class PayloadReader implements ListenerArguments.Reader {
  /** The result for a record that the listener does not get. */
  static final Object OTHER_TYPE = new Object();

  private static final Logger LOG = LoggerFactory.getLogger(PayloadReader.class);

  /** Names come from records, so their number and length in log lines are limited. */
  private static final int MAX_REPORTED_NAMES = 100;

  private static final int MAX_NAME_CHARS = 100;

  private final Type type;
  private final PayloadConverter converter;
  private final List<String> names;
  private final boolean isDeclared;
  private final boolean isReadable;

  /** The subclasses of a sealed type by their names; empty if the converter chooses among them. */
  private final Map<String, Class<?>> subclasses = new TreeMap<>();

  /** Null if no record is passed over for its fields. */
  private final @Nullable PayloadShape shape;

  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  /** Takes whether the listener also gets the record, and so may have use for a blank payload. */
  PayloadReader(Type type, PayloadConverter converter, boolean getsRecord) {
    this.type = type;
    this.converter = converter;
    Class<?> raw = ResolvableType.forType(type).toClass();
    boolean isSealed = raw.isSealed() && !raw.isEnum() && !TypeNames.of(raw).isEmpty();
    isReadable = !isSealed || isReadable(type, converter);
    if (isSealed && (!isReadable || concreteClasses(raw).anyMatch(TypeNames::isDeclared))) {
      concreteClasses(raw).forEach(this::permit);
    }
    if (subclasses.isEmpty()) {
      Payloads.checkReadable(type, converter);
    }
    isDeclared = TypeNames.isDeclared(raw);
    boolean isAbstract = Modifier.isAbstract(raw.getModifiers());
    names = isAbstract && !isDeclared ? List.of() : TypeNames.of(raw);
    shape = names.isEmpty() || isDeclared || getsRecord ? null : PayloadShape.of(type, converter);
  }

  private static boolean isReadable(Type type, PayloadConverter converter) {
    try {
      Payloads.checkReadable(type, converter);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static Stream<Class<?>> concreteClasses(Class<?> type) {
    Stream<Class<?>> self =
        type.isEnum() || !Modifier.isAbstract(type.getModifiers())
            ? Stream.of(type)
            : Stream.empty();
    return type.isSealed() && !type.isEnum()
        ? Stream.concat(
            self, Stream.of(type.getPermittedSubclasses()).flatMap(PayloadReader::concreteClasses))
        : self;
  }

  private void permit(Class<?> subclass) {
    Payloads.checkReadable(subclass, converter);
    for (String name : TypeNames.of(subclass)) {
      Class<?> other = subclasses.put(name, subclass);
      Assert.isTrue(
          other == null || other == subclass,
          () ->
              other
                  + " and "
                  + subclass
                  + " are both named \""
                  + name
                  + "\"; give each its own name");
    }
  }

  @Override
  public @Nullable Object read(LogRecord record) throws IOException {
    String name = names.isEmpty() && subclasses.isEmpty() ? null : TypeNames.in(record);
    if (!subclasses.isEmpty() && (name != null || !isReadable)) {
      return Payloads.read(record, subclassNamed(name), converter);
    }
    if (name == null || names.contains(name)) {
      return Payloads.read(record, type, converter);
    }
    if (isDeclared) {
      if (isFirst(name)) {
        LOG.info("a listener for {} passes over records of type {}", type.getTypeName(), cut(name));
      }
      return OTHER_TYPE;
    }
    Object value = readIfAlike(record);
    if (isFirst(name)) {
      LOG.warn(
          "a listener for {} {} a record of type {}; list the types that it takes in @RaftLogType on its class",
          type.getTypeName(),
          value == OTHER_TYPE ? "passes over" : "gets",
          cut(name));
    }
    return value;
  }

  private @Nullable Object readIfAlike(LogRecord record) throws IOException {
    try {
      Object value = Payloads.read(record, type, converter);
      return isUnlike(record, value) ? OTHER_TYPE : value;
    } catch (IOException | RuntimeException e) {
      // A constructor may refuse a missing field, and Jackson 3 refuses a missing primitive.
      if (isUnlike(record, null)) {
        return OTHER_TYPE;
      }
      throw e;
    }
  }

  private boolean isUnlike(LogRecord record, @Nullable Object value) {
    return shape != null && shape.isMostlyMissingFrom(record, value);
  }

  private Class<?> subclassNamed(@Nullable String name) throws IOException {
    Class<?> subclass = name == null ? null : subclasses.get(name);
    if (subclass == null) {
      throw new Payloads.MismatchException(
          (name == null
                  ? "the record has no header " + RaftLogType.HEADER
                  : "the record has the type " + cut(name))
              + ", but "
              + type.getTypeName()
              + " needs one of "
              + subclasses.keySet(),
          null);
    }
    return subclass;
  }

  private boolean isFirst(String name) {
    return reported.size() < MAX_REPORTED_NAMES && reported.add(cut(name));
  }

  private static String cut(String name) {
    return name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)).replace('\n', ' ');
  }
}
