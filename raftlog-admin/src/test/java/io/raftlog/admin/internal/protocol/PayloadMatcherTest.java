package io.raftlog.admin.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PayloadMatcherTest {
  @Test
  void shouldFindEveryFragmentOfIndentedJson() {
    String stored = "{\"orderId\" :4711,\"to\":[\"a, b: c\",true]}";
    String shown = "{\n  \"orderId\": 4711,\n  \"to\": [\n    \"a, b: c\",\n    true\n  ]\n}";
    for (int from = 0; from < shown.length(); from++) {
      for (int to = from; to <= shown.length(); to++) {
        String text = shown.substring(from, to);
        assertThat(text.isBlank() || matches(stored, text)).as(text).isTrue();
      }
    }
  }

  @Test
  void shouldDecodeEscapes() {
    String stored =
        "{\"n\":\"O\\u0027Brien M\\u00FCller \\ud83d\\ude00 \\\"hi\\\" a\\/b C:\\\\new\"}";
    assertThat(List.of("O'Brien", "Müller", "😀", "\"hi\"", "a/b", "C:\\new", "\"n\": \"O\\u0027B"))
        .allMatch(text -> matches(stored, text));
  }

  @Test
  void shouldNotMatchDifferentContent() {
    String stored = "{\"id\":4711,\"n\":\"a,b\\\\u0027\"}";
    assertThat(List.of("47 11", "a, b", "'", " ", "ID", "\"id\": 4712"))
        .noneMatch(text -> matches(stored, text));
    assertThat(matches("plain,text", "plain, text")).isFalse();
  }

  @Test
  void shouldKeepEveryLiteralMatch() {
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      String plain = randomText(random, "ab", 40);
      String text = randomText(random, "ab", 8);
      assertThat(matches(plain, text)).as("%s in %s", text, plain).isEqualTo(plain.contains(text));

      String malformed = "{" + randomText(random, "\"\\u00 :", 20);
      assertThat(matches(malformed, malformed.substring(random.nextInt(malformed.length()))))
          .as(malformed)
          .isTrue();
      assertThat(matches(malformed, "x")).as(malformed).isFalse();
    }
  }

  @Test
  @Timeout(60)
  void shouldSearchRepetitiveTextInLinearTime() {
    assertThat(matches("\"" + "a".repeat(4_000_000), "a".repeat(1_000_000) + "b")).isFalse();
  }

  private static String randomText(Random random, String alphabet, int maxLength) {
    StringBuilder text = new StringBuilder();
    random
        .ints(random.nextInt(maxLength), 0, alphabet.length())
        .forEach(i -> text.append(alphabet.charAt(i)));
    return text.toString();
  }

  private static boolean matches(String payload, String text) {
    return new PayloadMatcher(text).matches(payload.getBytes(UTF_8));
  }
}
