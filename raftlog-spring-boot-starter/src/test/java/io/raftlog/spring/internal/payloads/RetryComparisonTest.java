package io.raftlog.spring.internal.payloads;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftlog.spring.PayloadConverter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares a value with the JSON that another release has stored for the same request id. */
@ParameterizedClass
@MethodSource(Converters.ALL)
class RetryComparisonTest {
  record Order(String item, String note, int discount, boolean gift) {}

  record Line(String item) {}

  record Basket(List<Line> lines) {}

  record Stock(Map<String, Integer> counts) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Limit(Integer cents) {}

  static class Bill {
    public boolean payable = true;

    static Bill unpayable() {
      Bill bill = new Bill();
      bill.payable = false;
      return bill;
    }
  }

  @Parameter PayloadConverter converter;

  static Stream<Arguments> cases() {
    Basket basket = new Basket(List.of(new Line("tea"), new Line("cup")));
    return Stream.of(
        arguments("{'item':'tea'}", new Order("tea", null, 0, false), true),
        arguments("{'item':'tea','note':null,'price':0.00,'gift':false}", new Line("tea"), true),
        arguments("{'lines':[{'item':'tea','x':0},{'item':'cup','x':0}]}", basket, true),
        arguments("{'item':'cup'}", new Order("tea", null, 0, false), false),
        arguments("{'item':'tea'}", new Order("tea", "", 0, false), false),
        arguments("{'item':'tea'}", new Order("tea", null, 1, false), false),
        arguments("{'item':'tea'}", new Order("tea", null, 0, true), false),
        arguments("{'item':'tea','discount':1}", new Line("tea"), false),
        arguments("{'item':'tea','note':'0'}", new Line("tea"), false),
        arguments("{'lines':[{'item':'cup','x':0},{'item':'tea','x':0}]}", basket, false),
        arguments("{'counts':{}}", new Stock(Map.of("tea", 0)), false),
        arguments("{}", Map.of("tea", 0), false),
        arguments("{}", new Limit(0), false),
        arguments("{}", Bill.unpayable(), false),
        arguments("{'a':0.10000000000000000001}", Map.of("a", new BigDecimal("0.1")), false));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void shouldIgnoreOnlyAnUnsetFieldThatOneSideLacks(String stored, Object value, boolean isRetry) {
    ByteBuffer first = UTF_8.encode(stored.replace('\'', '"'));
    ByteBuffer second = ByteBuffer.wrap(Payloads.write(value, converter));

    assertThat(RetryComparison.of(value, converter).isRetry(first, second)).isEqualTo(isRetry);
  }
}
