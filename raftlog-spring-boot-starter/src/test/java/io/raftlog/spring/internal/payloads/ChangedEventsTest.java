package io.raftlog.spring.internal.payloads;

import static com.fasterxml.jackson.annotation.JsonFormat.Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftlog.spring.PayloadConverter;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.annotation.JsonDeserialize;

/** Reads one table of another release's JSON with each mapper. */
@ParameterizedClass
@MethodSource(Converters.ALL)
class ChangedEventsTest {
  record Order(BigDecimal discount, String address, List<String> items) {}

  record Validated(String address) {
    Validated {
      Objects.requireNonNull(address);
    }
  }

  @JsonInclude(NON_NULL)
  record Sparse(String id, @JsonInclude(JsonInclude.Include.ALWAYS) String address) {}

  record SparseField(String id, @JsonInclude(NON_EMPTY) String note) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record View(String id, String note) {}

  record Login(String id, @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String secret) {}

  @JsonFormat(with = ACCEPT_CASE_INSENSITIVE_PROPERTIES)
  record AnyCase(String city, String street) {}

  @JsonTypeInfo(
      use = JsonTypeInfo.Id.NAME,
      include = JsonTypeInfo.As.EXISTING_PROPERTY,
      property = "kind")
  @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
  record Card(String kind, long cents) {}

  record Address(@JsonAlias({"town", "to_town"}) String city, String street) {}

  record Fee(long cents) {}

  record Shipped(String id, @JsonUnwrapped(prefix = "to_") Address to) {}

  record Located(String id, @JsonUnwrapped Address at) {}

  record Charged(long total, @JsonUnwrapped Fee fee) {}

  record Parcel(Shipped shipped) {}

  record Invoice(@JsonUnwrapped Fee fee, Address address) {}

  @com.fasterxml.jackson.databind.annotation.JsonDeserialize(builder = Built.Builder.class)
  @JsonDeserialize(builder = Built.Builder.class)
  static final class Built {
    public final String address;

    Built(String address) {
      this.address = address;
    }

    static final class Builder {
      private String address;

      Builder withAddress(String text) {
        address = text;
        return this;
      }

      Built build() {
        return new Built(address);
      }
    }
  }

  record Whole(int count, Long total, BigInteger big, List<Long> list, Map<String, Short> map) {}

  record Taxed(@JsonUnwrapped(prefix = "net_") Fee net, @JsonUnwrapped(prefix = "tax_") Fee tax) {}

  record Small(byte level, boolean flag) {}

  record Measured(float ratio, double total) {}

  static class Series {
    public long[] points;
  }

  @Parameter PayloadConverter converter;

  static Stream<Arguments> readable() {
    Address bonn = new Address("Bonn", null);
    return Stream.of(
        arguments("{'address':'a'}", new Order(null, "a", null)),
        arguments("{'discount':null,'address':'a','items':null,'x':1}", new Order(null, "a", null)),
        arguments("{'address':'a','x':1}", new Sparse(null, "a")),
        arguments("{'id':'a','x':1}", new SparseField("a", null)),
        arguments("{'id':'a','x':1}", new View("a", null)),
        arguments("{'id':'a','x':1}", new Login("a", null)),
        arguments("{'CITY':'Bonn','Street':null,'x':1}", new AnyCase("Bonn", null)),
        arguments("{'kind':'card','cents':5,'x':1}", new Card(null, 5)),
        arguments("{'town':'Bonn','street':null,'x':1}", bonn),
        arguments("{'address':'a','x':1}", new Built("a")),
        arguments("{'id':'a','to_city':'Bonn'}", new Shipped("a", bonn)),
        arguments("{'id':'a','to_city':'Bonn','to_street':null,'x':1}", new Shipped("a", bonn)),
        arguments("{'id':'a','x':1}", new Shipped("a", new Address(null, null))),
        arguments("{'id':'a','town':'Bonn','street':null,'x':1}", new Located("a", bonn)),
        arguments("{'id':'a','to_town':'Bonn','to_street':null}", new Shipped("a", bonn)),
        arguments("{'total':5}", new Charged(5, new Fee(0))),
        arguments("{'net_cents':5}", new Taxed(new Fee(5), new Fee(0))),
        arguments("{'net_cents':5.00,'tax_cents':1}", new Taxed(new Fee(5), new Fee(1))),
        arguments("{'cents':12.00}", new Fee(12)),
        arguments("{'cents':9007199254740993.00}", new Fee(9_007_199_254_740_993L)),
        arguments("{'total':1.2e1,'cents':-0.0}", new Charged(12, new Fee(0))),
        arguments("{'cents':12.00,'kind':'card'}", new Card(null, 12)),
        arguments("12.00", 12L),
        arguments(
            "{'count':1.0,'total':2.0,'big':3.0,'list':[4.0],'map':{'a':5.0}}",
            new Whole(1, 2L, BigInteger.valueOf(3), List.of(4L), Map.of("a", (short) 5))),
        arguments("{'level':-128,'flag':1}", new Small(Byte.MIN_VALUE, true)),
        arguments("{'ratio':12.99,'total':12.99}", new Measured(12.99f, 12.99)),
        arguments("{'ratio':16777216,'total':9007199254740992}", new Measured(0x1p24f, 0x1p53)),
        arguments(
            "{'ratio':0.10000000149011612,'total':0.50000000000000000000}",
            new Measured(0.1f, 0.5)));
  }

  static Stream<Arguments> renamed() {
    return Stream.of(
        arguments("{'rebate':4711,'address':'a','items':[]}", Order.class, "discount", "rebate"),
        arguments("{'discount':1,'to':'4711','items':[]}", Order.class, "address", "to"),
        arguments("{'discount':1,'address':'a','lines':['4711']}", Order.class, "items", "lines"),
        arguments("{'to':'4711'}", Validated.class, "address", "to"),
        arguments("{'to':'4711'}", Sparse.class, "address", "to"),
        arguments("{'to':'4711'}", Built.class, "address", "to"),
        arguments("{'sum':4711,'cents':1}", Charged.class, "total", "sum"),
        arguments("{'total':1,'amount':4711}", Charged.class, "cents", "amount"),
        arguments(
            "{'id':'a','to_city':'b','to_road':'4711'}", Shipped.class, "to_street", "to_road"),
        arguments("{'shipped':{'key':'4711'}}", Parcel.class, "id", "key"));
  }

  static Stream<Arguments> inexact() {
    return Stream.of(
        arguments("{'cents':4711.99}", Fee.class, "$.cents"),
        arguments("{'cents':4711.000000000000000001}", Fee.class, "$.cents"),
        arguments("{'cents':4711e30}", Fee.class, "$.cents"),
        arguments("{'cents':4711.99,'kind':'card'}", Card.class, "$.cents"),
        arguments("{'total':1,'cents':4711.99}", Charged.class, "cents"),
        arguments("4711.99", Long.class, "Long"),
        arguments("{'count':47110000000}", Whole.class, "$.count"),
        arguments("{'total':4711.99}", Whole.class, "$.total"),
        arguments("{'big':4711.99}", Whole.class, "$.big"),
        arguments("{'big':4711e999999999}", Whole.class, "$.big"),
        arguments("{'list':[1,4711.99]}", Whole.class, "$.list[1]"),
        arguments("{'map':{'4711':0.5}}", Whole.class, "$.map.*"),
        arguments("{'points':[4711.99]}", Series.class, "$.points[0]"),
        arguments("{'level':200,'flag':true}", Small.class, "$.level"),
        arguments("{'level':0,'flag':4711}", Small.class, "$.flag"),
        arguments("{'ratio':47110001,'total':0}", Measured.class, "$.ratio"),
        arguments("{'ratio':4711.123456789,'total':0}", Measured.class, "$.ratio"),
        arguments("{'ratio':0,'total':9007199254740993}", Measured.class, "$.total"),
        arguments("{'ratio':0,'total':47110000000000000.01}", Measured.class, "$.total"));
  }

  static Stream<Arguments> moved() {
    return Stream.of(
        arguments("{'cents':1,'street':'4711','address':{'city':'a'}}", Invoice.class, "street"),
        arguments("{'id':'4711','shipped':{}}", Parcel.class, "id"));
  }

  @ParameterizedTest
  @MethodSource("readable")
  void shouldReadAChangeThatLosesNothing(String json, Object expected) throws IOException {
    assertThat(read(json, expected.getClass())).usingRecursiveComparison().isEqualTo(expected);
  }

  @ParameterizedTest
  @MethodSource("renamed")
  void shouldRejectARename(String json, Class<?> type, String absent, String unknown) {
    assertRejected(
        json, type, "[" + absent + "]", "[" + unknown + "]", "@JsonAlias", "ignoreUnknown");
  }

  @ParameterizedTest
  @MethodSource("moved")
  void shouldRejectAMove(String json, Class<?> type, String field) {
    assertRejected(json, type, '"' + field + '"', "moved field");
  }

  @ParameterizedTest
  @MethodSource("inexact")
  void shouldRejectANumberThatWouldChange(String json, Class<?> type, String path) {
    assertRejected(json, type, path, "BigDecimal");
  }

  private void assertRejected(String json, Class<?> type, String... parts) {
    assertThatThrownBy(() -> read(json, type))
        .isInstanceOf(Payloads.MismatchException.class)
        .hasMessageContaining(type.getName())
        .hasMessageContainingAll(parts)
        .hasMessageNotContaining("4711");
  }

  private Object read(String json, Class<?> type) throws IOException {
    return converter.read(json.replace('\'', '"').getBytes(UTF_8), type);
  }
}
