package io.raftlog.spring.internal.payloads;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftlog.spring.internal.payloads.Mapper.ReadClass;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A mapper, with the checks that its adapter puts around Jackson's deserializers. Thread-safe. */
final class ReadChecks {
  final Mapper plain;
  final Strictness strictness;
  final Mapper mapper;
  final ClassCheck classCheck;

  /** If false, the checks cover only the changes on which a strict Jackson does not fail. */
  private final boolean checksAll;

  /** The classes for which the mapper has created a deserializer, and their builders. */
  private final Map<Class<?>, ReadClass> classes = new ConcurrentHashMap<>();

  ReadChecks(Mapper plain, Strictness strictness, boolean checksAll) {
    this.plain = plain;
    this.strictness = strictness;
    this.checksAll = checksAll;
    classCheck = new ClassCheck(this);
    mapper = plain.checking(this);
  }

  /** Called by the adapter for a class or its builder, before {@link #fieldsOf}. */
  void add(Class<?> classOrBuilder, ReadClass read) {
    classes.put(classOrBuilder, read);
    classes.put(read.type(), read);
  }

  /** Returns null if the objects of a class need no check. */
  @Nullable FieldChanges fieldsOf(Class<?> classOrBuilder) {
    ReadClass read = classes.get(classOrBuilder);
    // Jackson overlooks an unknown field beside an unwrapped property.
    return read != null
            && (checksAll || read.properties().stream().anyMatch(p -> p.has(JsonUnwrapped.class)))
        ? new FieldChanges(this, read, null, false)
        : null;
  }

  boolean checksScalar(Object deserializer, @Nullable Class<?> type) {
    return isZeroIfAbsent(type) || numbersOf(deserializer, type) != NumberCheck.NONE;
  }

  NumberCheck numbersOf(Object deserializer, @Nullable Class<?> type) {
    // An application's own deserializer may convert on purpose, such as 12.99 to 1299 cents.
    boolean isStandard = JacksonConverter.isOfJackson(deserializer.getClass());
    NumberCheck check = type != null && isStandard ? NumberCheck.of(type) : NumberCheck.NONE;
    return checksAll || check != NumberCheck.WHOLE ? check : NumberCheck.NONE;
  }

  /** Disabling Jackson's check of absent primitives would also accept a null. */
  boolean isZeroIfAbsent(@Nullable Class<?> type) {
    return type != null && type.isPrimitive() && !strictness.rejectsAbsentPrimitives();
  }

  /** Returns null if a class is not read field by field, as with a custom deserializer. */
  @Nullable ReadClass describe(Class<?> type) {
    try {
      // Reading a null creates the deserializer, but no object.
      var unused = mapper.read(plain.write(null, null), type);
    } catch (IOException | RuntimeException unreadable) {
      // Jackson reports this itself when it reads a payload.
    }
    return classes.get(type);
  }
}
