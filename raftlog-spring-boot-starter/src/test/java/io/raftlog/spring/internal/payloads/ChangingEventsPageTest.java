package io.raftlog.spring.internal.payloads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.spring.PayloadConverter;
import io.raftlog.spring.RaftLogType;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that consecutive releases in the manual's examples read each other's events. */
@SuppressWarnings("SameNameButDifferent") // Every release must give its event the same name.
class ChangingEventsPageTest {
  interface Original {
    record Paid(String order, long cents) {}
  }

  interface Added {
    record Paid(String order, long cents, String voucher) {}
  }

  interface Removed {
    @JsonIgnoreProperties("order")
    record Paid(long cents) {}
  }

  interface Aliased {
    record Paid(String order, @JsonAlias("amount") long cents) {}
  }

  interface Renamed {
    record Paid(String order, @JsonAlias("cents") long amount) {}
  }

  interface Moved {
    record Price(long cents) {}

    record Paid(String order, long cents, Price price) {
      public Paid {
        price = price == null ? new Price(cents) : price;
      }
    }
  }

  interface Widened {
    record Paid(String order, BigDecimal cents) {}
  }

  interface AliasedType {
    @RaftLogType(value = "Paid", aliases = "Settled")
    record Paid(String order, long cents) {}
  }

  @RaftLogType(value = "Settled", aliases = "Paid")
  record Settled(String order, long cents) {}

  static Stream<Arguments> releases() {
    var original = new Original.Paid("a", 5);
    return Stream.of(
        arguments(original, new Added.Paid("a", 5, null)),
        arguments(new Original.Paid(null, 5), new Removed.Paid(5)),
        arguments(original, new Aliased.Paid("a", 5)),
        arguments(new Aliased.Paid("a", 5), new Renamed.Paid("a", 5)),
        arguments(original, new Moved.Paid("a", 5, new Moved.Price(5))),
        arguments(original, new Widened.Paid("a", BigDecimal.valueOf(5))),
        arguments(original, new AliasedType.Paid("a", 5)),
        arguments(new AliasedType.Paid("a", 5), new Settled("a", 5)));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void shouldReadTheEventOfTheOtherRelease(Object earlier, Object later) {
    for (Named<PayloadConverter> converter : Converters.all()) {
      assertThat(convert(earlier, later.getClass(), converter.getPayload())).isEqualTo(later);
      assertThat(convert(later, earlier.getClass(), converter.getPayload())).isEqualTo(earlier);
    }
  }

  @Test
  void shouldContainEachChangedClassOfThePage() throws IOException {
    String page = Files.readString(Path.of("../docs/use/changing-events.md"));
    String path = "src/test/java/" + getClass().getName().replace('.', '/') + ".java";
    String source = Files.readString(Path.of(path)).replaceAll("\\s|public ", "");

    assertThat(Pattern.compile("(?s)```java\n(.*?)```").matcher(page).results())
        .map(block -> block.group(1).replaceAll("\\s", ""))
        .filteredOn(block -> !block.startsWith("enum"))
        .isNotEmpty()
        .allSatisfy(block -> assertThat(source).contains(block));
  }

  private static Object convert(Object event, Class<?> type, PayloadConverter converter) {
    Message message = TypeNames.withTypeOf(event, Message.of(Payloads.write(event, converter)));
    LogRecord record = new LogRecord(0, 0, "p", 0, null, message.headers(), message.payload());
    return new RecordValues(converter).read(record, type);
  }
}
