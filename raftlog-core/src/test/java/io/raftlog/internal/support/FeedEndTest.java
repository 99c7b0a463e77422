package io.raftlog.internal.support;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces System.err")
class FeedEndTest {
  @Test
  void shouldWarnOnlyWhenATimeoutOrCancellationClosesTheFeed() {
    PrintStream original = System.err;
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    System.setErr(new PrintStream(output, true, StandardCharsets.UTF_8));
    try {
      FeedEnd closed = new FeedEnd("quiet");
      closed.copy().cancel(false);
      closed.close();
      assertThat(closed.cancel(false)).isFalse();
      assertThat(new FeedEnd("first").cancel(false)).isTrue();
      new FeedEnd("second").completeOnTimeout(null, 1, MILLISECONDS).join();
      assertThatThrownBy(new FeedEnd("third").orTimeout(1, MILLISECONDS)::join)
          .hasCauseInstanceOf(TimeoutException.class);

      Awaitility.await()
          .untilAsserted(
              () ->
                  assertThat(output.toString(StandardCharsets.UTF_8))
                      .contains("first was closed", "second was closed", "third was closed")
                      .doesNotContain("quiet"));
    } finally {
      System.setErr(original);
    }
  }
}
