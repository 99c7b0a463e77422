package io.raftlog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MessageTest {
  private static List<Message> differentMessages() {
    Message tea = Message.ofText("tea");
    return List.of(
        tea,
        Message.ofText("pot"),
        tea.withTextKey(""),
        tea.withTextKey("ann"),
        tea.withTextKey("bob"),
        tea.withTextHeader("a", "1"),
        tea.withTextHeader("a", "2"),
        tea.withTextHeader("b", "1"),
        tea.withTextHeader("a", "1").withTextHeader("b", "1"),
        tea.withTextHeader("b", "1").withTextHeader("a", "1"));
  }

  @Test
  void shouldEqualOnlyAMessageWithTheSameContent() {
    for (Message message : differentMessages()) {
      // Reading moves the position of a buffer, which must not affect the comparison.
      message.headers().forEach(header -> header.value().get());

      assertThat(differentMessages())
          .filteredOn(message::equals)
          .singleElement()
          .hasSameHashCodeAs(message);
    }
  }

  @Test
  void shouldPrintOneLineWithoutConfidentialContent() {
    assertThat(Message.ofText("secret").withTextKey("ann").withTextHeader("a\nb", "token"))
        .hasToString("Message[key=3 bytes, headers=[a\\nb], payload=6 bytes]");
    assertThat(Message.ofText("")).hasToString("Message[key=none, headers=[], payload=0 bytes]");
  }
}
