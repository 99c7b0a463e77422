package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.spring.RaftLogListener.UnknownTypes;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead"})
@Tag("slow")
class ListenerTypesTest {
  record Order(String id) {}

  record Placed(String id, String customer, String item) {}

  record Cancelled(String id, String customer, String reason) {}

  private static final Placed PLACED = new Placed("2", "ann", "tea");

  private final List<Object> calls = new CopyOnWriteArrayList<>();

  final class Billing {
    @RaftLogListener(log = "test", subscription = "s", deadLetterLog = "${DEAD:}", batch = true)
    void bill(List<Placed> orders) {
      calls.addAll(orders);
    }
  }

  final class TwoTypes {
    @RaftLogListener(log = "test", subscription = "a", deadLetterLog = "dead")
    void bill(Placed order) {
      calls.add(order);
    }

    @RaftLogListener(log = "test", subscription = "b", deadLetterLog = "dead")
    void refund(Cancelled order) {
      calls.add(order);
    }
  }

  final class Strict {
    @RaftLogListener(log = "test", subscription = "", unknownTypes = UnknownTypes.FAIL)
    void bill(Placed order) {
      calls.add(order);
    }
  }

  @Test
  void shouldDeliverEachTypeOnlyToItsOwnListener(TestCluster cluster) {
    Cancelled cancelled = new Cancelled("3", "bob", "late");
    try (var context = Contexts.on(cluster.leader("test"), new TwoTypes())) {
      cluster.await(
          context.getBean(RaftLogTemplate.class).appendAll("test", List.of(PLACED, cancelled)));
      cluster.await(
          () ->
              context.getBean(RaftLogListeners.class).statuses().stream()
                  .allMatch(status -> status.handled() == 2));
      assertThat(Contexts.count(context, "raftlog.listener.skipped")).isZero();
    }
    assertThat(calls).containsExactlyInAnyOrder(PLACED, cancelled);
    assertThat(cluster.records("dead")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "DEAD=dead, 1, 0, 1",
    "DEAD=dead listener.unknownTypes=fail, 1, 0, 1",
    "DEAD=dead RAFTLOG_LISTENER_UNKNOWN_TYPES=skip, 1, 1, 0",
    "listener.unknown-types=convert, 2, 0, 0"
  })
  void shouldHandleSkipOrDeadLetterARecordOfARenamedClassAsConfigured(
      String settings, int handled, int skipped, int deadLetters, TestCluster cluster) {
    try (var context =
        Contexts.on(cluster.leader("test"), new Billing(), settings.split(" ", -1))) {
      RaftLogListeners listeners = context.getBean(RaftLogListeners.class);
      cluster.await(
          context
              .getBean(RaftLogTemplate.class)
              .appendAll("test", List.of(new Order("1"), PLACED)));
      cluster.await(() -> calls.contains(PLACED));
      listeners.stop();

      ListenerStatus status = listeners.statuses().get(0);
      assertThat(status.handled()).isEqualTo(handled);
      assertThat(status.deadLetters()).isEqualTo(deadLetters);
      assertThat(Contexts.count(context, "raftlog.listener.skipped")).isEqualTo(skipped);
    }
  }

  @Test
  void shouldBlockAtAnUnknownTypeWithTheSameFieldsByDefault(TestCluster cluster) {
    record Returned(String id, String customer, String item) {}
    try (var context = Contexts.on(cluster.leader("test"), new Billing())) {
      cluster.await(
          context.getBean(RaftLogTemplate.class).append("test", new Returned("2", "ann", "tea")));
      RaftLogListeners listeners = context.getBean(RaftLogListeners.class);
      cluster.await(() -> listeners.statuses().get(0).failures() >= 2);
    }
    assertThat(calls).isEmpty();
  }

  @Test
  void shouldPreferTheUnknownTypesAttributeToTheGlobalProperty(TestCluster cluster) {
    try (var context =
        Contexts.on(cluster.leader("test"), new Strict(), "listener.unknown-types=skip")) {
      cluster.await(
          context
              .getBean(RaftLogTemplate.class)
              .appendAll("test", List.of(new Order("1"), PLACED)));
      cluster.await(
          () ->
              context
                  .getBean(RaftLogListeners.class)
                  .statuses()
                  .get(0)
                  .problem()
                  .contains("has the type Order"));
    }
    assertThat(calls).isEmpty();
  }
}
