package io.raftlog.spring.internal.payloads;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftlog.spring.PayloadConverter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Reads classes with both of Lombok's constructors, of which Jackson 3 prefers the longer. */
class InitialValuesTest {
  public static class Order {
    public long cents;
    public boolean billable = true;
    public List<String> tags = new ArrayList<>(List.of("web"));

    public Order() {}

    public Order(long cents, boolean billable, List<String> tags) {
      if (cents < 0) {
        throw new IllegalArgumentException("negative amount");
      }
      this.cents = cents;
      this.billable = billable;
      this.tags = tags;
    }
  }

  public static class Account {
    private String name = "";
    private boolean isActive = true;

    public Account() {}

    public Account(String name, boolean isActive) {
      this.name = name;
      this.isActive = isActive;
    }

    public String getName() {
      return name;
    }

    public boolean isActive() {
      return isActive;
    }

    public void setActive(boolean active) {
      isActive = active;
    }
  }

  @JsonInclude(NON_DEFAULT)
  public static class Sparse {
    public int retries = 3;

    @JsonInclude(NON_NULL)
    private String currency = "EUR";

    public Sparse() {}

    public Sparse(int retries, String currency) {
      this.retries = retries;
      this.currency = currency;
    }

    public String getCurrency() {
      return currency;
    }
  }

  public static class Timer {
    public String name = "timer";
    public long timeout;

    public Timer() {
      this("timer", 30);
    }

    public Timer(String name, long timeout) {
      this.name = name == null ? "unnamed" : name;
      this.timeout = timeout * 1000;
    }
  }

  public static class Entity {
    public String id;
    public String note;

    protected Entity() {
      throw new UnsupportedOperationException();
    }

    public Entity(String id, String note) {
      this.id = id;
      this.note = note;
    }
  }

  public static class Line {
    public String item;
    public int quantity = 1;

    public Line() {}

    public Line(String item, int quantity) {
      this.item = item;
      this.quantity = quantity;
    }

    public int getWidth() {
      return item.length();
    }
  }

  public static class Versioned {
    public int version = 2;

    public Versioned() {}

    @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)
    public Versioned(int version) {
      this.version = version;
    }
  }

  private final JsonMapper.Builder mapper = JsonMapper.builder();

  @Test
  void shouldKeepTheInitialValuesOfAbsentFields() throws IOException {
    assertThat(read("{'cents':5}", Order.class))
        .usingRecursiveComparison()
        .isEqualTo(new Order(5, true, List.of("web")));
  }

  @Test
  void shouldKeepAnInitialValueWhenAnotherPrimitiveIsAbsent() throws IOException {
    assertThat(read("{'tags':[]}", Order.class))
        .usingRecursiveComparison()
        .isEqualTo(new Order(0, true, List.of()));
  }

  @Test
  void shouldKeepTheInitialValueOfAFieldWhoseGetterHasAnotherName() throws IOException {
    assertThat(read("{'name':'a'}", Account.class).isActive()).isTrue();
    assertThat(roundTrip(new Account("a", false)).isActive()).isFalse();
  }

  @Test
  void shouldNotShareAnInitialValueBetweenEvents() throws IOException {
    PayloadConverter converter = converter();
    byte[] event = "{\"cents\":5}".getBytes(UTF_8);

    ((Order) converter.read(event, Order.class)).tags.add("changed");

    assertThat(((Order) converter.read(event, Order.class)).tags).containsExactly("web");
  }

  @Test
  void shouldStillValidateInTheConstructor() {
    assertThatThrownBy(() -> read("{'cents':-5}", Order.class))
        .hasRootCauseMessage("negative amount");
  }

  @Test
  void shouldKeepAnInitialValueBesideAGetterThatFailsOnAnEmptyObject() throws IOException {
    assertThat(read("{'item':'tea'}", Line.class).quantity).isEqualTo(1);
  }

  @Test
  void shouldNotPassAnInitialValueThroughTheConstructorAgain() throws IOException {
    assertThat(read("{'name':'a'}", Timer.class).timeout).isEqualTo(30_000);
  }

  @Test
  void shouldKeepWhatTheConstructorChoosesForAnAbsentField() throws IOException {
    assertThat(read("{'timeout':1}", Timer.class).name).isEqualTo("unnamed");
  }

  @Test
  void shouldReadAClassWhoseConstructorWithoutArgumentsThrows() throws IOException {
    assertThat(read("{'id':'a'}", Entity.class))
        .usingRecursiveComparison()
        .isEqualTo(new Entity("a", null));
  }

  @Test
  void shouldStillRejectARenamedPrimitive() {
    assertThatThrownBy(() -> read("{'cents':5,'charged':false,'tags':[]}", Order.class))
        .hasMessageContainingAll("charged", "billable");
  }

  @Test
  void shouldStillRejectAnAbsentFieldIfTheMapperDoes() {
    mapper.enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    assertThatThrownBy(() -> read("{'cents':5,'tags':[]}", Order.class))
        .hasMessageContaining("billable");
  }

  @Test
  void shouldPassZeroToAnAnnotatedConstructor() throws IOException {
    assertThat(read("{}", Versioned.class).version).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"ALWAYS", "NON_NULL", "NON_ABSENT", "NON_EMPTY", "NON_DEFAULT"})
  void shouldReadNullAndZeroAsTheyWereWritten(JsonInclude.Include inclusion) throws IOException {
    mapper.changeDefaultPropertyInclusion(all -> all.withValueInclusion(inclusion));
    Order order = new Order(0, false, null);

    assertThat(roundTrip(order)).usingRecursiveComparison().isEqualTo(order);
  }

  @Test
  void shouldKeepAPrimitivesInitialValueIfOnlyNullsAreLeftOut() throws IOException {
    mapper.changeDefaultPropertyInclusion(all -> all.withValueInclusion(NON_NULL));

    assertThat(read("{'cents':5}", Order.class).billable).isTrue();
  }

  @Test
  void shouldRestoreWhatTheAnnotationsOfAClassLeaveOut() throws IOException {
    Sparse sparse = new Sparse(3, null);

    assertThat(roundTrip(sparse)).usingRecursiveComparison().isEqualTo(sparse);
  }

  @SuppressWarnings("unchecked") // An object is an instance of its class.
  private <T> T roundTrip(T value) throws IOException {
    return read(new String(converter().write(value), UTF_8), (Class<T>) value.getClass());
  }

  private <T> T read(String json, Class<T> type) throws IOException {
    return type.cast(converter().read(json.replace('\'', '"').getBytes(UTF_8), type));
  }

  private PayloadConverter converter() {
    var beans = new DefaultListableBeanFactory();
    beans.registerSingleton("mapper", mapper.build());
    return JsonConverters.find(beans);
  }
}
