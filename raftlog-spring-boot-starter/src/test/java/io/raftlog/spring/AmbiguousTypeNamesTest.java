package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that classes are rejected if the type header cannot distinguish them. */
@RaftLogCluster(nodes = 1, logs = "test")
@Tag("slow")
class AmbiguousTypeNamesTest {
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

  @RaftLogType("Created")
  record CreatedView(String id) {}

  record Paid(long cents) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  interface Event {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  static class Payment {}

  record Envelope<T>(T content) {}

  @RaftLogType("letter")
  record Letter<T>(T content) {}

  @RaftLogType("transfer")
  interface Transfer {}

  record Debit(int id) implements Transfer {}

  @RaftLogType("transfer")
  record Credit(int id) implements Transfer {}

  /** Listens for the type argument of its subclass. */
  abstract static class Listener<T> {
    @RaftLogListener(log = "test", subscription = "a")
    void first(T event) {}
  }

  abstract static class TwoListeners<T, U> extends Listener<T> {
    @RaftLogListener(log = "test", subscription = "b")
    void second(U event) {}
  }

  @Test
  void shouldRejectAListenerForTheContentOfAGenericClass(TestCluster cluster) {
    assertRejected(cluster, new Listener<Envelope<Paid>>() {}, "would be read as Paid");
    assertRejected(cluster, new Listener<Envelope<List<Paid>>>() {}, "would be read as Paid");
    assertRejected(cluster, new Listener<Letter<Paid>>() {}, "would be read as Paid");
    assertRejected(cluster, new Listener<Optional<Paid>>() {}, "without Optional");
  }

  @Test
  void shouldRejectTwoContentsOfOneGenericClass(TestCluster cluster) {
    assertRejected(
        cluster,
        new TwoListeners<Envelope<String>, Envelope<Long>>() {},
        "both have the type name");
  }

  @Test
  void shouldRejectListenersForClassesWithOneSimpleName(TestCluster cluster) {
    assertRejected(
        cluster, new TwoListeners<Order.Created, Refund.Created>() {}, "both have the type name");
  }

  @Test
  void shouldRejectAListenerForAClassWithAnInheritedName(TestCluster cluster) {
    assertRejected(cluster, new Listener<Debit>() {}, "$Debit inherits");
  }

  @Test
  void shouldAcceptListenersWhoseNamesAreExplicit(TestCluster cluster) {
    for (Object bean :
        List.of(
            new TwoListeners<Order.Created, CreatedView>() {},
            new TwoListeners<Letter<Event>, Credit>() {},
            new TwoListeners<Envelope<Payment>, Credit>() {},
            new TwoListeners<List<Paid>, Optional<Object>>() {})) {
      try (var context = Contexts.on(cluster.leader("test"), bean)) {
        assertThat(context.getBean(RaftLogListeners.class).statuses()).hasSize(2);
      }
    }
  }

  @Test
  void shouldRejectEveryAppendOfAnAmbiguousClass(TestCluster cluster) {
    try (var context = Contexts.on(cluster.leader("test"), new Object())) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      List<Object> accepted =
          List.of(new Order.Created("a"), new Invoice.Created("b"), new Credit(1));
      cluster.await(template.appendAll("test", accepted));

      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> cluster.await(template.append("test", new Refund.Created("c"))))
            .hasMessageContainingAll("Order$Created", "Refund$Created", "@RaftLogType");
        assertThatThrownBy(() -> cluster.await(template.append("test", new Debit(2))))
            .hasMessageContaining("$Debit inherits");
      }
      assertThat(cluster.records("test")).hasSameSizeAs(accepted);
    }
  }

  @Test
  void shouldRejectADeciderForAClassWithTheNameOfAnother(TestCluster cluster) {
    try (var context = Contexts.on(cluster.leader("test"), new Listener<Order.Created>() {})) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      assertThatIllegalArgumentException()
          .isThrownBy(
              () ->
                  template.decider("test", Invoice.Created.class, () -> 0, (state, event) -> state))
          .withMessageContainingAll("Order$Created", "Invoice$Created");
    }
  }

  private static void assertRejected(TestCluster cluster, Object bean, String reason) {
    assertThatThrownBy(() -> Contexts.on(cluster.leader("test"), bean).close())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
