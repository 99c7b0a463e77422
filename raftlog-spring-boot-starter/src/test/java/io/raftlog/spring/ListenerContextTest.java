package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;
import org.springframework.objenesis.ObjenesisStd;
import org.springframework.transaction.annotation.Transactional;

/**
 * Runs listeners beside an application's logging, retries and mocks. The CI stage "spring" covers
 * Spring Security.
 */
@RaftLogCluster(nodes = 1, logs = "test")
@Tag("slow")
class ListenerContextTest {
  static final class Logging {
    final List<String> inherited = new CopyOnWriteArrayList<>();

    @RaftLogListener(log = "test", subscription = "")
    void print(String order) {
      inherited.add(String.valueOf(MDC.get("order")));
      MDC.put("order", order);
    }

    @RaftLogListener(log = "test", subscription = "billing")
    void bill(String order) {
      print(order);
    }

    @RaftLogListener(log = "test", subscription = "shipping")
    void ship(String order) {
      print(order);
    }
  }

  @Retention(RetentionPolicy.RUNTIME)
  @interface Retryable {}

  static class RetryingMethod {
    @Retryable
    @RaftLogListener(log = "test", subscription = "a", transactional = true)
    void bill(String order) {}
  }

  static class RetryingOutsideTransactions {
    @Transactional
    @RaftLogListener(log = "test", subscription = "b", transactional = true)
    void ship(String order) {}

    @Retryable
    @RaftLogListener(log = "test", subscription = "c")
    void mail(String order) {}
  }

  @Retryable
  static class RetryingClass {
    @RaftLogListener(log = "test", subscription = "d", transactional = true)
    void bill(String order) {}
  }

  @Test
  void shouldNotPassMdcEntriesToTheNextRecordOrListener(TestCluster cluster) {
    Logging listeners = new Logging();
    try (var context = Contexts.on(cluster.leader(), listeners)) {
      cluster.await(
          context.getBean(RaftLogTemplate.class).appendAll("test", List.of("a", "b", "c")));
      cluster.await(() -> listeners.inherited.size() >= 9);
    }

    assertThat(listeners.inherited).containsOnly("null");
  }

  @Test
  void shouldRejectOnlyRetriesInsideTheListenersTransaction(TestCluster cluster) {
    String stopped = "listener.auto-startup=false";
    try (var database = new TestDatabase()) {
      database.start(cluster.leader(), new RetryingOutsideTransactions(), stopped).close();

      for (Object bean : List.of(new RetryingMethod(), new RetryingClass())) {
        assertThatThrownBy(() -> database.start(cluster.leader(), bean, stopped))
            .hasMessageContainingAll("bean.bill", "@Retryable", "remove");
      }
    }
  }

  @Test
  void shouldNotCallAMockOfTheTemplate(TestCluster cluster) {
    // Like a mock, this instance has no field values, so its methods would throw.
    RaftLogTemplate mock = new ObjenesisStd().newInstance(RaftLogTemplate.class);
    try (var context = Contexts.on(cluster.leader(), mock)) {
      assertThat(context.getBean(RaftLogListeners.class).templates()).isEmpty();
    }
  }
}
