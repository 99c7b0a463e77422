package io.raftlog.spring.internal.payloads;

import static com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftlog.spring.PayloadConverter;
import java.beans.ConstructorProperties;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** Checks that a value is read as it was written, or that its class is rejected. */
@ParameterizedClass
@ValueSource(ints = {2, 3})
@SuppressWarnings("UnusedVariable") // The fields without a getter are the subject of the tests.
class StoredValuesTest {
  record Sold(OffsetDateTime at, ZonedDateTime due) {}

  record Formatted(
      @JsonFormat(pattern = "dd.MM.yyyy HH:mmXXX") ZonedDateTime patterned,
      @JsonFormat(without = JsonFormat.Feature.WRITE_DATES_WITH_ZONE_ID) ZonedDateTime plain) {}

  record Patterned(
      @JsonFormat(pattern = "yyyy-MM-dd HH:mm") Instant instant,
      @JsonFormat(pattern = "yyyy-MM-dd HH:mm") OffsetDateTime offset,
      @JsonFormat(pattern = "yyyy-MM-dd HH:mm") ZonedDateTime zoned,
      @JsonFormat(pattern = "yyyy-MM-dd HH:mm", timezone = "UTC") Instant ownZone) {}

  static class NoGetters {
    private long cents = 4711;
  }

  static class OneGetterMissing {
    public String account = "a,b";
    private long cents = 4711;

    public List<String> getParts() {
      return List.of(account.split(",", -1));
    }
  }

  record Holder(List<NoGetters> contents) {}

  /** What Lombok generates for {@code @Value}. */
  static final class Bill {
    private final boolean isPaid;

    @ConstructorProperties("isPaid")
    Bill(boolean isPaid) {
      this.isPaid = isPaid;
    }

    public boolean isPaid() {
      return isPaid;
    }
  }

  static final class AnnotatedBill {
    @JsonProperty("paid")
    private final boolean isPaid;

    @JsonCreator
    AnnotatedBill(@JsonProperty("paid") boolean isPaid) {
      this.isPaid = isPaid;
    }

    public boolean isPaid() {
      return isPaid;
    }
  }

  /** What Lombok generates for {@code @Data}. */
  static class MutableBill {
    private boolean isPaid;

    public boolean isPaid() {
      return isPaid;
    }

    public void setPaid(boolean paid) {
      isPaid = paid;
    }
  }

  static class Cart {
    private final UUID id = UUID.randomUUID();
    private final List<String> items = new ArrayList<>();

    public UUID getId() {
      return id;
    }

    public List<String> getItems() {
      return items;
    }
  }

  @com.fasterxml.jackson.databind.annotation.JsonDeserialize(builder = Built.Builder.class)
  @JsonDeserialize(builder = Built.Builder.class)
  static final class Built {
    private final String item;
    private final UUID id = UUID.randomUUID();

    Built(String item) {
      this.item = item;
    }

    public String getItem() {
      return item;
    }

    public UUID getId() {
      return id;
    }

    static final class Builder {
      private String item = "";

      Builder withItem(String name) {
        item = name;
        return this;
      }

      Built build() {
        return new Built(item);
      }
    }
  }

  @com.fasterxml.jackson.databind.annotation.JsonDeserialize(builder = Derived.Builder.class)
  @JsonDeserialize(builder = Derived.Builder.class)
  static final class Derived {
    private final String item;

    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    private final int length;

    Derived(String item) {
      this.item = item;
      length = item.length();
    }

    public String getItem() {
      return item;
    }

    public int getLength() {
      return length;
    }

    static final class Builder {
      private String item = "";

      Builder withItem(String name) {
        item = name;
        return this;
      }

      Derived build() {
        return new Derived(item);
      }
    }
  }

  static class Tags {
    public String text = "";

    public List<String> getParts() {
      return List.of(text.split(",", -1));
    }
  }

  static class Login {
    public String user = "ann";
    private transient String cache = "secret";
    @JsonIgnore private String token = "secret";

    @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
    private String password = "secret";
  }

  @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.NONE)
  static class Facade {
    private String key = "secret";

    public int getLength() {
      return key.length();
    }
  }

  interface Price {}

  record Amount(long cents) implements Price {}

  record Offer(Price price) {}

  record Measured(float ratio, double total) {}

  record Note(String id, String text) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Paid.class), @JsonSubTypes.Type(Refunded.class)})
  interface Event {}

  record Paid(long cents) implements Event {}

  record Refunded(long cents) implements Event {}

  record Envelope<T>(String id, T content) {}

  record Page<T>(List<T> contents) {}

  record Index<T>(Map<String, ? extends T> contents) {}

  record Signed<T>(Envelope<T> envelope) {}

  static class Wrapper<T> {
    public List<T> contents = List.of();
  }

  static class AuditedWrapper<T> extends Wrapper<T> {}

  record Range(long from, long to) {
    public List<Long> getBounds() {
      return List.of(from, to);
    }
  }

  static class FlatBill {
    @JsonUnwrapped public MutableBill bill = new MutableBill();
  }

  static class FlatLoss {
    @JsonUnwrapped public OneGetterMissing part = new OneGetterMissing();
  }

  static class Priced {
    public long cents;

    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    private final List<Comparable<?>> labels = List.of("net");

    public List<Comparable<?>> getLabels() {
      return labels;
    }
  }

  enum Size {
    LARGE,
    HUGE;

    @JsonValue
    String label() {
      return "big";
    }
  }

  enum State {
    OPEN;

    @Override
    public String toString() {
      return "still open";
    }
  }

  private static final String CUT_EMOJI = "a\uD83Db";

  private final int jackson;
  private final PayloadConverter converter;

  /** Both mappers would write times as numbers, and accept unknown fields as in Spring Boot. */
  StoredValuesTest(int jackson) {
    this.jackson = jackson;
    converter =
        Converters.of(
            jackson == 2
                ? new ObjectMapper().findAndRegisterModules().disable(FAIL_ON_UNKNOWN_PROPERTIES)
                : JsonMapper.builder().enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS).build());
  }

  @Test
  void shouldWriteOnlyAPatternInTheMappersZone() throws IOException {
    TimeZone tokyo = TimeZone.getTimeZone("Asia/Tokyo");
    PayloadConverter zoned =
        Converters.of(
            jackson == 2
                ? new ObjectMapper().findAndRegisterModules().setTimeZone(tokyo)
                : JsonMapper.builder().defaultTimeZone(tokyo).build());
    ZonedDateTime noon = ZonedDateTime.parse("2027-01-08T12:00+02:00[Europe/Athens]");
    Patterned patterned =
        new Patterned(noon.toInstant(), noon.toOffsetDateTime(), noon, noon.toInstant());
    Sold plain = new Sold(noon.toOffsetDateTime(), noon);

    assertThat(zoned.read(zoned.write(patterned), Map.class))
        .isEqualTo(
            Map.of(
                "instant",
                "2027-01-08 19:00",
                "offset",
                "2027-01-08 19:00",
                "zoned",
                "2027-01-08 19:00",
                "ownZone",
                "2027-01-08 10:00"));
    assertThat(zoned.read(zoned.write(plain), Sold.class)).isEqualTo(plain);
  }

  @Test
  void shouldAcceptAnInterfaceThatAModuleMapsToAClass() throws IOException {
    PayloadConverter mapped =
        Converters.of(
            jackson == 2
                ? new ObjectMapper()
                    .registerModule(
                        new com.fasterxml.jackson.databind.module.SimpleModule()
                            .addAbstractTypeMapping(Price.class, Amount.class))
                : JsonMapper.builder()
                    .addModule(new SimpleModule().addAbstractTypeMapping(Price.class, Amount.class))
                    .build());
    Offer offer = new Offer(new Amount(5));

    assertThat(mapped.read(mapped.write(offer), Offer.class)).isEqualTo(offer);
  }

  @Test
  void shouldReadEveryFloatAndDoubleThatWasWritten() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      Measured measured =
          new Measured(
              Float.intBitsToFloat(random.nextInt()),
              Math.scalb(random.nextDouble(), random.nextInt(80)));
      assertThat(roundTrip(measured, Measured.class)).isEqualTo(measured);
    }
  }

  @Test
  void shouldKeepTheOffsetAndZoneOfATime() throws IOException {
    Sold sold =
        new Sold(
            OffsetDateTime.parse("2027-01-01T00:30+09:00"),
            ZonedDateTime.parse("2027-03-27T09:00+01:00[Europe/Berlin]"));

    assertThat(roundTrip(sold, Sold.class)).isEqualTo(sold);
  }

  @Test
  void shouldReadATimeThatWasStoredAsANumber() throws IOException {
    OffsetDateTime time = OffsetDateTime.parse("1970-01-01T00:01Z");

    assertThat(read("{'at':60.0,'due':60.0}", Sold.class))
        .isEqualTo(new Sold(time, time.toZonedDateTime()));
  }

  @Test
  void shouldWriteATimeInItsDeclaredFormat() {
    ZonedDateTime time = ZonedDateTime.parse("2027-03-27T09:00+01:00[Europe/Berlin]");

    assertThat(json(new Formatted(time, time)))
        .contains("\"27.03.2027 09:00+01:00\"", "\"2027-03-27T09:00:00+01:00\"");
  }

  @Test
  void shouldRejectAFieldWithoutAGetterEveryTimeAndNameNoValue() {
    for (Object value : List.of(new NoGetters(), new NoGetters(), new OneGetterMissing())) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> json(value))
          .withMessageContainingAll("[cents]", value.getClass().getName(), "@JsonProperty")
          .withMessageNotContaining("4711");
    }
  }

  @Test
  void shouldRejectADeclaredClassBeforeItHasAValue() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> json(new Holder(List.of())))
        .withMessageContainingAll("[cents]", "$NoGetters");
  }

  @Test
  void shouldRejectAFlagThatIsWrittenUnderAnotherNameThanItIsRead() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> json(new Bill(true)))
        .withMessageContaining("[isPaid]");
  }

  @Test
  void shouldKeepAFlagThatHasASetterOrAnAnnotation() throws IOException {
    MutableBill mutable = new MutableBill();
    mutable.setPaid(true);

    for (Object bill : List.of(mutable, new AnnotatedBill(true))) {
      assertThat(json(bill)).isEqualTo("{\"paid\":true}");
      assertThat(roundTrip(bill, bill.getClass())).usingRecursiveComparison().isEqualTo(bill);
    }
  }

  @Test
  void shouldRestoreFinalFieldsThatHaveInitializers() throws IOException {
    Cart cart = new Cart();
    cart.getItems().add("tea");

    assertThat(roundTrip(cart, Cart.class)).usingRecursiveComparison().isEqualTo(cart);
  }

  @Test
  void shouldRejectAFieldThatTheBuilderCannotSet() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> json(new Built("tea")))
        .withMessageContainingAll("[id]", "builder");
  }

  @Test
  void shouldAcceptAReadOnlyFieldThatTheBuilderCannotSet() throws IOException {
    Derived derived = new Derived("tea");

    assertThat(json(derived)).contains("length");
    assertThat(roundTrip(derived, Derived.class)).usingRecursiveComparison().isEqualTo(derived);
  }

  @Test
  void shouldReadAClassWithAComputedList() throws IOException {
    Tags tags = new Tags();
    tags.text = "a,b";

    assertThat(roundTrip(tags, Tags.class)).usingRecursiveComparison().isEqualTo(tags);
  }

  @Test
  void shouldReadARecordWithAComputedList() throws IOException {
    assertThat(roundTrip(new Range(1, 2), Range.class)).isEqualTo(new Range(1, 2));
  }

  @Test
  void shouldWriteAReadOnlyFinalFieldAndNotReadIt() throws IOException {
    assertThat(json(new Priced())).contains("\"labels\":[\"net\"]");
    assertThat(read("{'cents':5,'labels':['gross']}", Priced.class))
        .hasFieldOrPropertyWithValue("labels", List.of("net"));
  }

  @Test
  void shouldCheckAnUnwrappedPropertyAsItsOwnClass() throws IOException {
    FlatBill flat = new FlatBill();
    flat.bill.setPaid(true);

    assertThat(roundTrip(flat, FlatBill.class)).usingRecursiveComparison().isEqualTo(flat);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> json(new FlatLoss()))
        .withMessageContaining("[cents]");
  }

  @Test
  void shouldWriteTheTypeIdsOfNestedAndInheritedContents() throws IOException {
    var inherited = new AuditedWrapper<Event>();
    inherited.contents = List.of(new Refunded(2));

    assertRoundTrip(
        new Index<>(Map.of("a", new Paid(1))), new ParameterizedTypeReference<Index<Event>>() {});
    assertRoundTrip(
        new Signed<>(new Envelope<>("1", new Paid(1))),
        new ParameterizedTypeReference<Signed<Event>>() {});
    assertThat(
            roundTrip(
                inherited, new ParameterizedTypeReference<AuditedWrapper<Event>>() {}.getType()))
        .usingRecursiveComparison()
        .isEqualTo(inherited);
  }

  @Test
  void shouldNotStoreAHiddenField() {
    assertThat(json(new Login())).isEqualTo("{\"user\":\"ann\"}");
    assertThat(json(new Facade())).isEqualTo("{\"length\":6}");
  }

  @Test
  void shouldRejectARenamedAmountAndNameNoValue() {
    assertThatThrownBy(() -> read("{'amount':4711}", Amount.class))
        .hasMessageContainingAll("[cents]", "[amount]", "@JsonAlias")
        .hasMessageNotContaining("4711");
  }

  @Test
  void shouldWriteTheTypeIdsOfTheEventsInAContainer() throws IOException {
    List<Event> events = List.of(new Paid(1), new Refunded(2));

    assertRoundTrip(events, new ParameterizedTypeReference<List<Event>>() {});
    assertRoundTrip(Set.copyOf(events), new ParameterizedTypeReference<Set<Event>>() {});
    assertRoundTrip(
        Map.of(1, new Paid(1)), new ParameterizedTypeReference<Map<Integer, Event>>() {});
    assertRoundTrip(
        Map.of("a", events, "b", List.of()),
        new ParameterizedTypeReference<Map<String, List<Event>>>() {});
  }

  @Test
  void shouldWriteTheTypeIdsOfTheEventsInAGenericClass() throws IOException {
    assertRoundTrip(
        new Envelope<>("1", new Refunded(2)), new ParameterizedTypeReference<Envelope<Event>>() {});
    assertRoundTrip(
        new Page<>(List.of(new Paid(1), new Refunded(2))),
        new ParameterizedTypeReference<Page<Event>>() {});
    assertRoundTrip(
        List.of(new Envelope<>("1", new Paid(1))),
        new ParameterizedTypeReference<List<Envelope<Event>>>() {});
  }

  @Test
  void shouldRejectAnEnumWhoseConstantsShareAName() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> json(Size.LARGE))
        .withMessageContainingAll("$Size", "another constant");
  }

  @Test
  void shouldReadAnEnumByItsNameAndAsItIsWritten() throws IOException {
    assertThat(read("'OPEN'", State.class)).isEqualTo(State.OPEN);
    assertThat(roundTrip(State.OPEN, State.class)).isEqualTo(State.OPEN);
  }

  @Test
  void shouldRejectTextAndKeysThatAreCutInsideAnEmoji() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Payloads.write(CUT_EMOJI, converter))
        .withMessageContainingAll("payload", "surrogate");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Payloads.writeKey(CUT_EMOJI))
        .withMessageContainingAll("key", "surrogate");
  }

  @Test
  void shouldKeepAFieldThatIsCutInsideAnEmoji() throws IOException {
    Note note = new Note("\uD83D", CUT_EMOJI);

    assertThat(roundTrip(note, Note.class)).isEqualTo(note);
  }

  private <T> void assertRoundTrip(T value, ParameterizedTypeReference<T> type) throws IOException {
    assertThat(roundTrip(value, type.getType())).isEqualTo(value);
  }

  private Object roundTrip(Object value, Type type) throws IOException {
    return converter.read(Payloads.write(value, converter), type);
  }

  private Object read(String json, Type type) throws IOException {
    return converter.read(json.replace('\'', '"').getBytes(UTF_8), type);
  }

  private String json(Object value) {
    return new String(Payloads.write(value, converter), UTF_8);
  }
}
