package io.raftlog.spring.internal.payloads;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/**
 * A mapper of Jackson 2 or 3, which share no types except annotations. An adapter only translates;
 * the rules are in {@link ClassCheck}, {@link FieldChanges} and {@link NumberCheck}. Thread-safe.
 */
interface Mapper {
  /** The annotations of a class or property, including its mix-ins. */
  interface Annotated {
    <A extends Annotation> @Nullable A get(Class<A> annotation);

    default <A extends Annotation> Optional<A> find(Class<A> annotation) {
      return Optional.ofNullable(get(annotation));
    }
  }

  /** A property that is written or read. It is custom if an annotation chooses how. */
  record Property(
      String name,
      List<String> aliases,
      Class<?> type,
      @Nullable Member member,
      boolean isCustom,
      JsonInclude.Value inclusion,
      Annotated annotated) {
    boolean has(Class<? extends Annotation> annotation) {
      return annotated.get(annotation) != null;
    }

    boolean isGetter() {
      return member instanceof Method method && method.getParameterCount() == 0;
    }
  }

  /** How the mapper reads a class from a JSON object, either directly or through a builder. */
  record ReadClass(
      Class<?> type,
      List<Property> properties,
      boolean hasBuilder,
      boolean hasAnySetter,
      Set<String> ignored,
      JsonIgnoreProperties.@Nullable Value ignorals,
      Annotated annotated) {}

  List<Class<?>> TIMES = List.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class);

  /** Writes a value as the {@code declared} type, or as its own class if that is null. */
  byte[] write(@Nullable Object value, @Nullable Type declared) throws IOException;

  @Nullable Object read(byte[] payload, Type type) throws IOException;

  /** Returns no properties if the class is not written as a bean. */
  List<Property> written(Class<?> type) throws IOException;

  /** Returns a copy without the settings that change a stored value. */
  Mapper forStorage();

  Mapper seeingAllFields();

  /** Returns a copy that checks what it reads, and each class before it first writes the class. */
  Mapper checking(ReadChecks checks);

  /** Completes the format of one of the {@link #TIMES}. The zone is the mapper's, if it has one. */
  static JsonFormat.Value timeFormat(
      Class<?> type, JsonFormat.@Nullable Value configured, @Nullable TimeZone zone) {
    JsonFormat.Value format = configured == null ? JsonFormat.Value.empty() : configured;
    if (type != Instant.class && !format.hasShape()) {
      format = format.withShape(JsonFormat.Shape.STRING); // A number has no offset.
    }
    // Jackson applies a format's zone only to a pattern, so any other time keeps its offset.
    return zone == null || format.hasTimeZone() ? format : format.withTimeZone(zone);
  }

  /** Reads an empty JSON object, to find out whether the mapper can create a type. */
  default JacksonFailure probe(Type type) {
    try {
      var unused = read(new byte[] {'{', '}'}, type);
      return JacksonFailure.NONE;
    } catch (IOException | RuntimeException e) {
      return JacksonFailure.of(e);
    }
  }
}
