package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks the warnings about colliding type names and omitted subscriptions. */
class DeclarationWarningsTest {
  interface Order {
    record Created(String id) {}
  }

  interface Refund {
    record Created(String id) {}
  }

  interface Invoice {
    @RaftLogType("invoiced")
    record Created(String id) {}
  }

  interface View {
    @RaftLogType("Created")
    record Created(String id) {}
  }

  record Envelope<T>(T content) {}

  static final class Listeners {
    @RaftLogListener(log = "heard")
    void order(Order.Created event) {}

    @RaftLogListener(log = "heard", subscription = "")
    void refund(Refund.Created event) {}

    @RaftLogListener(log = "heard", subscription = "")
    void view(View.Created event) {}

    @RaftLogListener(log = "wrapped", subscription = "")
    void text(Envelope<String> event) {}

    @RaftLogListener(log = "wrapped", subscription = "")
    void number(Envelope<Long> event) {}
  }

  @Test
  void shouldWarnOnceOfEachMistake() throws Exception {
    try (var lines = new LogLines();
        var context =
            Contexts.start(
                beans -> beans.register(Listeners.class),
                "in-memory=true",
                "logs=heard,wrapped,sent,decided",
                "events.logs=decided")) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      for (Class<?> type : List.of(Order.Created.class, Invoice.Created.class)) {
        assertThat(template.decider("decided", type, () -> 0, (state, event) -> state)).isNotNull();
        template
            .appendAll(
                "sent",
                List.of(new Order.Created("a"), new Refund.Created("b"), new Invoice.Created("c")))
            .get(1, TimeUnit.MINUTES);
      }
      template.append("wrapped", new Envelope<>(1)).get(1, TimeUnit.MINUTES);

      assertWarnedOnce(lines, "log=heard listener=", ".order has no subscription");
      assertWarnedOnce(lines, "log=heard io.", "Order$Created", "Refund$Created", "@RaftLogType");
      assertWarnedOnce(lines, "log=sent", "Order$Created", "Refund$Created");
      assertWarnedOnce(lines, "log=decided", "Order$Created", "Invoice$Created");
      assertWarnedOnce(lines, "log=wrapped", "<java.lang.String>", "<java.lang.Long>");
      assertThat(context.getBean(RaftLogListeners.class).statuses())
          .extracting(ListenerStatus::subscription)
          .containsOnly("");
    }
  }

  private static void assertWarnedOnce(LogLines lines, String prefix, String... parts) {
    assertThat(lines.warnings())
        .filteredOn(line -> line.startsWith(prefix))
        .singleElement()
        .asString()
        .contains(parts);
  }
}
