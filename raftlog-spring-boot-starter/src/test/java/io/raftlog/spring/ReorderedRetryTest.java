package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftlog.AppendResult;
import io.raftlog.Message;
import io.raftlog.SequenceReusedException;
import io.raftlog.spring.actuate.RaftLogActuatorAutoConfiguration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Retries values whose bytes differ, as they can on another instance or in another release. */
@Tag("slow")
class ReorderedRetryTest {
  /** Compares only its id, as an entity does. */
  record Item(String id, int cents) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Item item && item.id.equals(id);
    }

    @Override
    public int hashCode() {
      return id.hashCode();
    }
  }

  record Basket(Set<Item> items) {}

  @RaftLogType("order")
  record EarlierOrder(String item) {}

  @RaftLogType("order")
  record Order(String item, String note, int discount) {}

  record Gift(Set<Item> items) {}

  record Sizes(Map<String, Integer> counts) {}

  record Route(List<Item> stops) {}

  @SuppressWarnings("NonApiType") // The declared type is what makes the order matter.
  record Tour(List<LinkedHashSet<Item>> days) {}

  /** Reading changes its name, as reading a time changes its zone. */
  static final class Labelled {
    public Set<Item> items = Set.of();
    private String name = "Mixed Case";

    public String getName() {
      return name;
    }

    public void setName(String written) {
      name = written.toLowerCase(Locale.ROOT);
    }

    Labelled with(Set<Item> chosen) {
      items = chosen;
      return this;
    }
  }

  /** Its price is written, but never read. */
  static final class Offer {
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public int cents = 12;

    Offer at(int price) {
      cents = price;
      return this;
    }
  }

  private static final Item TEA = new Item("tea", 12);
  private static final Item CUP = new Item("cup", 21);

  private static AnnotationConfigApplicationContext context;
  private static RaftLogTemplate template;
  private final String id = UUID.randomUUID().toString();

  @BeforeAll
  static void start() {
    context =
        Contexts.start(
            beans -> {
              beans.registerBean(SimpleMeterRegistry.class);
              beans.register(
                  RaftLogAutoConfiguration.class, RaftLogActuatorAutoConfiguration.class);
            },
            "in-memory=true",
            "logs=orders",
            "events.logs=orders");
    template = context.getBean(RaftLogTemplate.class);
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  static Stream<Arguments> retries() {
    return Stream.of(
        argumentSet("set", new Basket(set(TEA, CUP)), new Basket(set(CUP, TEA))),
        argumentSet("map", new Sizes(map("S", 1, "M", 2)), new Sizes(map("M", 2, "S", 1))),
        argumentSet(
            "normalized field",
            new Labelled().with(set(TEA, CUP)),
            new Labelled().with(set(CUP, TEA))),
        argumentSet("added field", new EarlierOrder("tea"), new Order("tea", null, 0)),
        argumentSet("removed field", new Order("tea", null, 0), new EarlierOrder("tea")),
        argumentSet("map as the value", map("S", 1, "M", 2), map("M", 2, "S", 1)));
  }

  static Stream<Arguments> otherValues() {
    Basket swappedPrices = new Basket(set(new Item("tea", 21), new Item("cup", 12)));
    return Stream.of(
        argumentSet("field of a later release", new Order("tea", null, 5), new EarlierOrder("tea")),
        argumentSet("price", TEA, new Item("tea", 21)),
        argumentSet("prices in a set", new Basket(set(TEA, CUP)), swappedPrices),
        argumentSet("counts", new Sizes(map("S", 1, "M", 2)), new Sizes(map("S", 2, "M", 1))),
        argumentSet("order of a list", new Route(List.of(TEA, CUP)), new Route(List.of(CUP, TEA))),
        argumentSet(
            "order of a linked set",
            new Tour(List.of(new LinkedHashSet<>(set(TEA, CUP)))),
            new Tour(List.of(new LinkedHashSet<>(set(CUP, TEA))))),
        argumentSet("class", new Basket(set(TEA, CUP)), new Gift(set(CUP, TEA))),
        argumentSet("unread field", new Offer().at(21), new Offer()),
        argumentSet("header", Message.ofText("{}").withTextHeader("h", "1"), Map.of()),
        argumentSet("text", "{\"a\":1,\"b\":2}", "{\"b\":2,\"a\":1}"));
  }

  @ParameterizedTest
  @MethodSource("retries")
  void shouldRecognizeARetryWithoutCountingAFailure(Object first, Object retry) {
    assertThat(template.message(retry)).isNotEqualTo(template.message(first));
    long requested = template.appendRequest("orders", id, "key", first).join();
    AppendResult numbered = template.appendOnce("orders", id, 0, first).join();
    long failures = template.failures().count();
    double reuses = countedReuses();

    assertThat(template.appendRequest("orders", id, "key", retry).join()).isEqualTo(requested);
    assertThat(template.appendOnce("orders", id, 0, retry).join())
        .isEqualTo(
            new AppendResult(
                numbered.offset(), numbered.timestamp(), AppendResult.Outcome.DUPLICATE));

    assertThat(template.failures().count()).isEqualTo(failures);
    assertThat(countedReuses()).isEqualTo(reuses);
  }

  @ParameterizedTest
  @MethodSource("otherValues")
  void shouldRejectAnotherValue(Object first, Object other) {
    template.appendRequest("orders", id, null, first).join();
    template.appendOnce("orders", id, 0, first).join();
    double reuses = countedReuses();

    assertThatThrownBy(template.appendRequest("orders", id, null, other)::join)
        .hasCauseInstanceOf(SequenceReusedException.class);
    assertThatThrownBy(template.appendOnce("orders", id, 0, other)::join)
        .hasCauseInstanceOf(SequenceReusedException.class);

    assertThat(countedReuses()).isEqualTo(reuses + 1);
  }

  private static double countedReuses() {
    return context
        .getBean(SimpleMeterRegistry.class)
        .get("raftlog.append.failures")
        .tags("log", "orders", "reason", "sequence")
        .counter()
        .count();
  }

  private static Set<Item> set(Item... items) {
    return new LinkedHashSet<>(List.of(items));
  }

  private static Map<String, Integer> map(String key, int value, String nextKey, int nextValue) {
    Map<String, Integer> map = new LinkedHashMap<>();
    map.put(key, value);
    map.put(nextKey, nextValue);
    return Collections.unmodifiableMap(map);
  }
}
