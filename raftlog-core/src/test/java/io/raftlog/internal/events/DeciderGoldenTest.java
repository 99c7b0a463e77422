package io.raftlog.internal.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlog.Codec;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pins what a decider stores. If the request's header changed, a retry of a stored request would be
 * rejected. If the snapshot's format changed, every stored snapshot would be useless.
 */
class DeciderGoldenTest {
  private static final String DECISION = "72ae5bf84bf1cd36f30b8c334be3edf5 2";
  private static final String ANCHOR = "300 604fd30800f4c17a6fd2bead787a0a49";
  private static final DecisionRequest TRANSFER =
      DecisionRequest.of("id", List.of("zoë", "ada"), "transfer 5 €");
  private static final LogRecord LAST_EVENT = stored(1_700_000_000_000L, Message.ofText("-600"));

  private static LogRecord stored(long timestamp, Message message) {
    return new LogRecord(
        305, timestamp, "raftlog-events", 0, message.key(), message.headers(), message.payload());
  }

  private static LogRecord withHeader(String name, String value) {
    return stored(0, Message.ofText("400").withTextHeader(name, value));
  }

  private static List<String> headers(Message message) {
    return message.headers().stream().map(header -> header.name() + ": " + header.text()).toList();
  }

  @Test
  void shouldWriteTheRequestHeaderOnTheLastEvent() {
    List<Message> events = TRANSFER.withHeader(List.of(Message.ofText("-5"), Message.ofText("5")));

    assertThat(headers(events.get(0))).isEmpty();
    assertThat(headers(events.get(1))).containsExactly("raftlog-decision: " + DECISION);
  }

  @Test
  void shouldRecognizeAStoredRequestHeader() {
    assertThat(TRANSFER.countEvents(withHeader("raftlog-decision", DECISION))).hasValue(2);
    assertThat(TRANSFER.countEvents(withHeader("raftlog-decision", DECISION + "x"))).isEmpty();
    assertThat(TRANSFER.countEvents(LAST_EVENT)).isEmpty();
  }

  @Test
  void shouldWriteASnapshot() {
    Message snapshot =
        KeySnapshot.of("400", 300, LAST_EVENT)
            .encode(KeySnapshot.storedKey("accounts", "v1", "ada"), Codec.TEXT);

    assertThat(snapshot.key()).isEqualTo(UTF_8.encode("accounts/v1/ada"));
    assertThat(snapshot.payload()).isEqualTo(UTF_8.encode("400"));
    assertThat(headers(snapshot)).containsExactly("raftlog-anchor: " + ANCHOR);
  }

  @Test
  void shouldReadAStoredSnapshot() {
    KeySnapshot<String> snapshot =
        KeySnapshot.decode(withHeader("raftlog-anchor", ANCHOR), Codec.TEXT);

    assertThat(snapshot.state()).isEqualTo("400");
    assertThat(snapshot.versionBeforeLast()).isEqualTo(300);
    assertThat(snapshot.endsWith(LAST_EVENT)).isTrue();
    assertThat(snapshot.endsWith(stored(1, Message.ofText("-600")))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "300", "-" + ANCHOR, ANCHOR + " 2"})
  void shouldRejectAnAnchorOfAnotherFormat(String anchor) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> KeySnapshot.decode(withHeader("raftlog-anchor", anchor), Codec.TEXT));
  }
}
