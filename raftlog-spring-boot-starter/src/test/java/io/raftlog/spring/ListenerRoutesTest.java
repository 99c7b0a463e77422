package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.LogRecord;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;

@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead"})
@Tag("slow")
class ListenerRoutesTest {
  record Placed(int id) {}

  record Cancelled(int id) {}

  record Shipped(int id) {}

  private static final List<Object> EVENTS =
      List.of(
          new Placed(0), new Placed(1), new Cancelled(2), new Shipped(3), "text", new Placed(5));

  private final List<Object> calls = new CopyOnWriteArrayList<>();

  final class SharedSubscription {
    @RaftLogListener(log = "test", subscription = "s", deadLetterLog = "dead")
    void bill(Placed order) {
      calls.add(order);
    }

    @RaftLogListener(log = "test", subscription = "s", deadLetterLog = "dead")
    void refund(Cancelled order) {
      calls.add(order);
    }
  }

  @RaftLogListener(log = "test", subscription = "", batch = true)
  class Handlers {
    @RaftLogHandler
    void bill(List<Placed> orders) {
      calls.addAll(orders);
    }

    @RaftLogHandler
    void refund(List<Cancelled> orders) {
      calls.addAll(orders);
    }

    @RaftLogHandler
    void other(List<LogRecord> records) {
      records.forEach(record -> calls.add(record.offset()));
    }
  }

  @RaftLogListener(log = "test", subscription = "s")
  final class Keys {
    @RaftLogHandler
    void bill(Placed order, @RaftLogKey Optional<String> key) {
      calls.add(key.orElse("none"));
    }
  }

  @RaftLogListener(log = "test", subscription = "s")
  static final class SameType {
    @RaftLogHandler
    void bill(Placed order) {}

    @RaftLogHandler
    void ship(Placed order) {}
  }

  static final class DifferentAttributes {
    @RaftLogListener(log = "test", subscription = "s", concurrency = "2")
    void bill(Placed order) {}

    @RaftLogListener(log = "test", subscription = "s")
    void refund(Cancelled order) {}
  }

  @RaftLogListener(log = "test", subscription = "")
  static final class NoHandler {}

  static final class NoListener {
    @RaftLogHandler
    void bill(Placed order) {}
  }

  @ParameterizedTest
  @CsvSource({"default, 0, 2", "convert, 0, 2", "skip, 1, 1"})
  void shouldCallTheMethodOfEachTypeInOrder(
      String unknownTypes, long skipped, int deadLetters, TestCluster cluster) {
    try (var context =
        Contexts.on(
            cluster.leader("test"),
            new SharedSubscription(),
            "listener.unknown-types=" + unknownTypes)) {
      cluster.await(context.getBean(RaftLogTemplate.class).appendAll("test", EVENTS));
      cluster.await(() -> calls.contains(new Placed(5)));
      assertThat(context.getBean(RaftLogListeners.class).skipped())
          .isEqualTo(Map.of("bean.bill+refund", skipped));
    }
    assertThat(calls)
        .containsExactly(new Placed(0), new Placed(1), new Cancelled(2), new Placed(5));
    assertThat(cluster.records("dead")).hasSize(deadLetters);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldSplitABatchAmongHandlersAndTheDefaultMethod(boolean isProxied, TestCluster cluster) {
    Object bean = isProxied ? new ProxyFactory(new Handlers()).getProxy() : new Handlers();
    try (var context = Contexts.on(cluster.leader("test"), bean)) {
      cluster.await(context.getBean(RaftLogTemplate.class).appendAll("test", EVENTS));
      cluster.await(() -> calls.contains(new Placed(5)));
    }
    assertThat(calls)
        .containsExactly(new Placed(0), new Placed(1), new Cancelled(2), 3L, 4L, new Placed(5));
  }

  @Test
  void shouldAppendWithAKeyAndTheTypeHeader(TestCluster cluster) {
    UUID id = new UUID(1, 2);
    Placed order = new Placed(0);
    try (var context = Contexts.on(cluster.leader("test"), new Keys())) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      for (Object key : List.of("ann", 7L, id, DayOfWeek.MONDAY, new byte[] {'b'})) {
        cluster.await(template.appendWithKey("test", key, order, Duration.ofMinutes(1)));
      }
      cluster.await(template.appendWithKey("test", null, order));
      assertThatThrownBy(() -> template.appendWithKey("test", order, "ann"))
          .hasMessageContaining("Placed as a key");
      cluster.await(() -> calls.contains("none"));
    }
    assertThat(calls).containsExactly("ann", "7", id.toString(), "MONDAY", "b", "none");
  }

  @Test
  void shouldRejectAmbiguousOrIncompleteListeners(TestCluster cluster) {
    Map.of(
            new SameType(),
            "both accept the type Placed",
            new DifferentAttributes(),
            "differ in concurrency",
            new NoHandler(),
            "must be used together",
            new NoListener(),
            "must be used together")
        .forEach(
            (bean, reason) ->
                assertThatThrownBy(() -> new Application(cluster.leader("test"), bean))
                    .hasMessageContaining(reason));
  }
}
