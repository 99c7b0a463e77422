package io.raftlog.spring.internal.payloads;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Restores the type arguments of an appended list, map or generic class from its contents. Jackson
 * writes a type id only where the declared type has {@code JsonTypeInfo}, so without the type
 * arguments no listener could read the contents. Thread-safe.
 */
final class ErasedTypes {
  /** Ends the recursion for a value that contains itself. */
  private static final int MAX_DEPTH = 4;

  /** The containers that can be declared by their interface without losing a custom serializer. */
  private static final Pattern STANDARD_CLASS =
      Pattern.compile("(java|kotlin|com\\.google\\.common)\\..*");

  private static final ClassValue<Class<?>> TYPE_ID_SOURCES =
      new ClassValue<>() {
        @Override
        protected Class<?> computeValue(Class<?> type) {
          return AcceptedTypes.sourceOfTypeId(type);
        }
      };

  private ErasedTypes() {}

  /** Returns the type to write a value as, or null if its class tells Jackson enough. */
  static @Nullable Type restore(Object value) {
    if (declarationOf(value, 0) == Object.class) {
      return null;
    }
    ResolvableType type = typeOf(List.of(value), 0);
    return type.hasGenerics() ? type.getType() : null;
  }

  /**
   * Returns the common type of some values that leads to their type ids, or else {@code Object}.
   */
  private static ResolvableType typeOf(Collection<?> values, int depth) {
    List<?> present = values.stream().filter(Objects::nonNull).toList();
    if (present.isEmpty() || depth > MAX_DEPTH) {
      return unknown();
    }
    Class<?> declared = declarationOf(present.get(0), depth);
    if (declared == Object.class
        || !present.stream().allMatch(value -> declarationOf(value, depth) == declared)) {
      return unknown();
    }
    if (depth > 0 && TYPE_ID_SOURCES.get(declared) == declared) {
      return ResolvableType.forClass(declared);
    }
    ResolvableType[] arguments =
        Stream.of(declared.getTypeParameters())
            .map(
                variable ->
                    typeOf(
                        present.stream().flatMap(value -> contentsOf(value, variable)).toList(),
                        depth + 1))
            .toArray(ResolvableType[]::new);
    return Stream.of(arguments).allMatch(argument -> argument.toClass() == Object.class)
            || Stream.of(declared.getTypeParameters()).anyMatch(ErasedTypes::isBounded)
        ? unknown()
        : ResolvableType.forClassWithGenerics(declared, arguments);
  }

  /** Jackson itself uses a bound as the declared type, and other arguments could violate it. */
  private static boolean isBounded(TypeVariable<?> variable) {
    return variable.getBounds()[0] != Object.class;
  }

  private static ResolvableType unknown() {
    return ResolvableType.forClass(Object.class);
  }

  private static Class<?> declarationOf(Object value, int depth) {
    Class<?> type = value.getClass();
    if (depth > 0 && TYPE_ID_SOURCES.get(type) != Object.class) {
      return TYPE_ID_SOURCES.get(type);
    }
    if ((value instanceof Collection || value instanceof Map)
        && STANDARD_CLASS.matcher(type.getName()).matches()) {
      return value instanceof Map ? Map.class : Collection.class;
    }
    return type.getTypeParameters().length == 0 ? Object.class : type;
  }

  /** Returns the objects that a value holds as one of its type parameters, except a map's keys. */
  private static Stream<?> contentsOf(Object value, TypeVariable<?> variable) {
    if (variable.getGenericDeclaration() == Map.class) {
      return variable.getName().equals("V")
          ? ((Map<?, ?>) value).values().stream()
          : Stream.empty();
    }
    if (variable.getGenericDeclaration() == Collection.class) {
      return ((Collection<?>) value).stream();
    }
    if (value instanceof Optional<?> optional) {
      return optional.stream();
    }
    List<@Nullable Object> contents = new ArrayList<>();
    ReflectionUtils.doWithLocalFields(
        value.getClass(),
        field -> {
          if (field.getGenericType().equals(variable) && field.trySetAccessible()) {
            contents.add(field.get(value));
          } else if (holdsElements(field, variable)
              && field.trySetAccessible()
              && field.get(value) instanceof Collection<?> elements) {
            contents.addAll(elements);
          }
        });
    return contents.stream();
  }

  private static boolean holdsElements(Field field, TypeVariable<?> variable) {
    return field.getGenericType() instanceof ParameterizedType container
        && List.of(container.getActualTypeArguments()).equals(List.of(variable));
  }
}
