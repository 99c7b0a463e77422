package io.raftlog.internal.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.Message;
import io.raftlog.internal.events.ConditionalAppend;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyCallWindowTest {
  private final KeyCallWindow window = new KeyCallWindow();
  private final List<Call> reads = Stream.generate(() -> call(Call.Kind.READ)).limit(300).toList();

  @BeforeEach
  void fillWithReads() {
    reads.forEach(window::add);
    assertThat(Stream.generate(window::tryAdmit).takeWhile(Objects::nonNull))
        .containsExactlyElementsOf(reads.subList(0, 256));
  }

  @Test
  void shouldAdmitAnAppendWhileReadsWait() {
    Call append = call(Call.Kind.WRITE);
    window.add(append);

    assertThat(window.tryAdmit()).isSameAs(append);
  }

  @Test
  void shouldAdmitTheNewestReadOnceAfterATimeout() {
    window.abandon(reads.get(0));
    window.remove(reads.get(1));

    assertThat(window.tryAdmit()).isSameAs(reads.get(299));
    assertThat(window.tryAdmit()).isSameAs(reads.get(256));
  }

  @Test
  void shouldAdmitAnotherKeysRequestWhileABusyKeysRequestsWait() {
    List<Call> busy = Stream.generate(() -> request("busy")).limit(300).toList();
    Call other = request("other");
    busy.forEach(window::add);
    window.add(other);

    assertThat(admitAll()).hasSize(33).startsWith(busy.get(0)).endsWith(other);
    assertThat(window.holds(busy.get(32))).isTrue();
  }

  @Test
  void shouldAdmitAKeysNextRequestForEachThatEnds() {
    List<Call> busy = Stream.generate(() -> request("busy")).limit(35).toList();
    busy.forEach(window::add);
    assertThat(admitAll()).isEqualTo(busy.subList(0, 32));

    window.abandon(busy.get(33));
    window.remove(busy.get(33));
    assertThat(admitAll()).isEmpty();
    window.remove(busy.get(0));
    assertThat(admitAll()).containsExactly(busy.get(32));
    window.abandon(busy.get(1));
    window.remove(busy.get(1));
    assertThat(admitAll()).containsExactly(busy.get(34));
    assertThat(busy).noneMatch(window::holds);
  }

  private List<Call> admitAll() {
    return Stream.generate(window::tryAdmit).takeWhile(Objects::nonNull).toList();
  }

  private static Call request(String key) {
    Message message = Message.ofText("a").withTextKey(key);
    ConditionalAppend request =
        ConditionalAppend.ofRequest("id", "", message, OptionalLong.empty());
    return new RemoteRequest(request, null, 0).call();
  }

  private static Call call(Call.Kind kind) {
    return new Call(kind, Set.of(Call.Trait.NEEDS_KEY_INDEX), 0, 0, (request, passed) -> {});
  }
}
