package io.raftlog.spring.internal.payloads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.raftlog.spring.PayloadConverter;
import java.io.IOException;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.annotation.JsonDeserialize;

/** Checks that a field of an abstract type is either readable, or rejected before it is stored. */
@ParameterizedClass
@MethodSource(Converters.ALL)
class AbstractFieldsTest {
  sealed interface Movement {}

  record Deposit(long cents) implements Movement {}

  interface Open {}

  record Booked(Movement value) {}

  record Unsealed(Open value) {}

  record Statement(Map<String, List<Movement[]>> value) {}

  record Box<T>(T value) {}

  record Boxed(Box<Movement> box) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  record Tagged(Movement value) {}

  /** What Lombok generates for {@code @Value} with a forced constructor without arguments. */
  static final class Immutable {
    private final Movement value;

    Immutable() {
      value = null;
    }

    public Movement getValue() {
      return value;
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Cash.class))
  sealed interface Method {}

  record Cash(long cents) implements Method {}

  record Paid(List<Method> methods) {}

  record Annotated(
      @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Deposit.class))
          List<Movement> movements) {}

  record Mapped(
      @com.fasterxml.jackson.databind.annotation.JsonDeserialize(contentAs = Deposit.class)
          @JsonDeserialize(contentAs = Deposit.class)
          List<Movement> movements) {}

  sealed interface Size {
    @JsonCreator
    static Size of(String text) {
      return new Named(text);
    }
  }

  record Named(@JsonValue String text) implements Size {}

  record Packed(Size size) {}

  record Computed(long cents) {
    public Movement getMovement() {
      return new Deposit(cents);
    }
  }

  static class Derived {
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public Movement movement = new Deposit(1);
  }

  record Delegating(Movement movement) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Delegating of(Map<String, Deposit> fields) {
      return new Delegating(fields.get("movement"));
    }
  }

  record Bounded<T extends Movement>(T first, List<? extends T> others) {}

  record Narrowed(Bounded<Deposit> deposits) {}

  @SuppressWarnings("UnusedTypeParameter") // The parameter only makes ids type-safe.
  record Id<T>(long number) {}

  record Standard(Collection<String> tags, CharSequence name, Number count, Id<Movement> id) {}

  record Paired(Map.Entry<String, Integer> entry) {}

  /** Only other programs read this class, because it has no creator. */
  static final class Report {
    public final Movement movement;

    private Report(Movement movement, int unused) {
      this.movement = movement;
    }
  }

  @Parameter PayloadConverter converter;

  static Stream<Object> unreadable() {
    Deposit deposit = new Deposit(4711);
    return Stream.of(
        new Booked(deposit),
        new Booked(null),
        new Unsealed(null),
        new Statement(Map.of()),
        new Boxed(new Box<>(deposit)),
        new Tagged(deposit),
        new Immutable());
  }

  static Stream<Object> readable() {
    Deposit deposit = new Deposit(1);
    return Stream.of(
        new Paid(List.of(new Cash(1))),
        new Annotated(List.of(deposit)),
        new Mapped(List.of(deposit)),
        new Packed(new Named("small")),
        new Computed(1),
        new Paired(new AbstractMap.SimpleEntry<>("a", 1)),
        new Derived(),
        new Delegating(deposit),
        new Narrowed(new Bounded<>(deposit, List.of(deposit))),
        new Standard(List.of("a"), "b", 3, new Id<>(4)));
  }

  @ParameterizedTest
  @MethodSource("unreadable")
  void shouldRejectAFieldWhoseJsonNamesNoSubclass(Object event) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Payloads.write(event, converter))
        .withMessageContainingAll("the field value of", event.getClass().getName(), "@JsonTypeInfo")
        .withMessageNotContaining("4711");
  }

  @ParameterizedTest
  @MethodSource("readable")
  void shouldAcceptAFieldThatJacksonCanRead(Object event) throws IOException {
    assertThat(converter.read(Payloads.write(event, converter), event.getClass()))
        .usingRecursiveComparison()
        .isEqualTo(event);
  }

  @Test
  void shouldAcceptAClassThatOnlyOtherProgramsRead() {
    assertThat(Payloads.write(new Report(new Deposit(1), 0), converter))
        .asString()
        .isEqualTo("{\"movement\":{\"cents\":1}}");
  }
}
