package io.raftlog.spring.internal.payloads;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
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
                        present.stream().flatMap(value -> contentsOf(value, variable, 0)).toList(),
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
  private static Stream<?> contentsOf(Object value, TypeVariable<?> variable, int depth) {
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
    Class<?> owner = (Class<?>) variable.getGenericDeclaration();
    List<@Nullable Object> contents = new ArrayList<>();
    ReflectionUtils.doWithLocalFields(
        owner,
        field -> {
          if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
            find(variable, field.get(value), field.getGenericType(), depth).forEach(contents::add);
          }
        });
    find(variable, value, owner.getGenericSuperclass(), depth).forEach(contents::add);
    return contents.stream();
  }

  /** Returns the parts of a value that its declaration, such as {@code List<T>}, types as T. */
  private static Stream<?> find(
      TypeVariable<?> variable, @Nullable Object value, @Nullable Type declaration, int depth) {
    if (value == null || depth > MAX_DEPTH) {
      return Stream.empty();
    }
    if (variable.equals(declaration)) {
      return Stream.of(value);
    }
    if (declaration instanceof WildcardType wildcard) {
      return find(variable, value, wildcard.getUpperBounds()[0], depth);
    }
    if (declaration instanceof GenericArrayType array && value instanceof Object[] elements) {
      return Stream.of(elements)
          .flatMap(each -> find(variable, each, array.getGenericComponentType(), depth));
    }
    if (!(declaration instanceof ParameterizedType generic)
        || !(generic.getRawType() instanceof Class<?> raw)
        || raw == variable.getGenericDeclaration() // Does not walk a whole tree.
        || !raw.isInstance(value)) {
      return Stream.empty();
    }
    Type[] arguments = generic.getActualTypeArguments();
    TypeVariable<?>[] parameters = standardParameters(raw);
    return IntStream.range(0, Math.min(arguments.length, parameters.length))
        .filter(i -> mentions(arguments[i], variable))
        .boxed()
        .flatMap(
            i ->
                contentsOf(value, parameters[i], depth + 1)
                    .flatMap(each -> find(variable, each, arguments[i], depth + 1)));
  }

  private static boolean mentions(Type type, TypeVariable<?> variable) {
    if (type instanceof ParameterizedType generic) {
      return Stream.of(generic.getActualTypeArguments()).anyMatch(each -> mentions(each, variable));
    }
    if (type instanceof GenericArrayType array) {
      return mentions(array.getGenericComponentType(), variable);
    }
    return type instanceof WildcardType wildcard
        ? mentions(wildcard.getUpperBounds()[0], variable)
        : type.equals(variable);
  }

  /** A standard container's fields are not accessible, so it is read through its interface. */
  private static TypeVariable<?>[] standardParameters(Class<?> type) {
    if (STANDARD_CLASS.matcher(type.getName()).matches()) {
      for (Class<?> container : List.of(Map.class, Collection.class)) {
        if (container.isAssignableFrom(type)) {
          return container.getTypeParameters();
        }
      }
    }
    return type.getTypeParameters();
  }
}
