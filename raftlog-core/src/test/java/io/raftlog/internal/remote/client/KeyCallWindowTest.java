package io.raftlog.internal.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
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

  private static Call call(Call.Kind kind) {
    return new Call(kind, Set.of(Call.Trait.NEEDS_KEY_INDEX), 0, 0, (request, passed) -> {});
  }
}
