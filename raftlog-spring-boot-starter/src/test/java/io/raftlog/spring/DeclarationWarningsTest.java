package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Checks the warning about an omitted subscription. */
class DeclarationWarningsTest {
  static final class Listeners {
    @RaftLogListener(log = "heard")
    void order(String event) {}

    @RaftLogListener(log = "heard", subscription = "")
    void refund(String event) {}
  }

  @Test
  void shouldWarnOnceOfAnOmittedSubscription() {
    try (var lines = new LogLines();
        var context =
            Contexts.start(
                beans -> beans.register(Listeners.class), "in-memory=true", "logs=heard")) {
      assertThat(lines.warnings())
          .filteredOn(line -> line.startsWith("log=heard listener="))
          .singleElement()
          .asString()
          .contains(".order has no subscription");
      assertThat(context.getBean(RaftLogListeners.class).statuses())
          .extracting(ListenerStatus::subscription)
          .containsOnly("");
    }
  }
}
