package io.raftlog.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.raftlog.Decider;
import io.raftlog.RaftLogNode;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spring.RaftLogListener;
import io.raftlog.spring.RaftLogTemplate;
import io.raftlog.spring.RaftLogType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** Runs two releases of one application in one cluster, with Spring Boot's own JSON mapper. */
@Tag("slow")
@Tag("full")
@SuppressWarnings("SameNameButDifferent") // Both releases must give their events the same names.
class TwoReleasesTest {
  interface Change {
    long change();
  }

  @EnableAutoConfiguration
  static class First {
    sealed interface Event extends Change {}

    record Deposited(long cents) implements Event {
      @Override
      public long change() {
        return cents;
      }
    }

    @RaftLogType(value = "Debited", aliases = "Withdrawn")
    record Debited(@JsonAlias("cents") long amount, int branch) implements Event {
      @Override
      public long change() {
        return -amount;
      }
    }

    final List<Event> received = new CopyOnWriteArrayList<>();

    @RaftLogListener(log = "accounts", subscription = "")
    void receive(Event event) {
      received.add(event);
    }
  }

  /** Adds a field, removes a field, and completes the renames that the first release prepared. */
  @EnableAutoConfiguration
  static class Second {
    sealed interface Event extends Change {}

    record Deposited(long cents, boolean instant) implements Event {
      @Override
      public long change() {
        return cents;
      }
    }

    @RaftLogType(value = "Withdrawn", aliases = "Debited")
    record Withdrawn(@JsonAlias("amount") long cents) implements Event {
      @Override
      public long change() {
        return -cents;
      }
    }

    final List<Event> received = new CopyOnWriteArrayList<>();

    @RaftLogListener(log = "accounts", subscription = "")
    void receive(Event event) {
      received.add(event);
    }
  }

  private final MemoryNetwork network = new MemoryNetwork();

  @Test
  void shouldReadTheEventsOfTheOtherRelease() throws Exception {
    try (var first = start("n1", First.class);
        var second = start("n2", Second.class)) {
      assertThat(book(first, First.Event.class, new First.Deposited(100))).isEqualTo(100);
      assertThat(book(second, Second.Event.class, new Second.Deposited(20, true))).isEqualTo(120);
      assertThat(book(second, Second.Event.class, new Second.Withdrawn(3))).isEqualTo(117);
      assertThat(book(first, First.Event.class, new First.Debited(7, 1))).isEqualTo(110);

      List<First.Event> older = first.getBean(First.class).received;
      List<Second.Event> newer = second.getBean(Second.class).received;
      await().atMost(Duration.ofMinutes(1)).until(() -> older.size() + newer.size() >= 8);
      assertThat(older)
          .containsExactly(
              new First.Deposited(100),
              new First.Deposited(20),
              new First.Debited(3, 0),
              new First.Debited(7, 1));
      assertThat(newer)
          .containsExactly(
              new Second.Deposited(100, false),
              new Second.Deposited(20, true),
              new Second.Withdrawn(3),
              new Second.Withdrawn(7));
    }
  }

  private static <E extends Change> long book(
      ConfigurableApplicationContext release, Class<E> type, E event) throws InterruptedException {
    RaftLogTemplate template = release.getBean(RaftLogTemplate.class);
    Decider<Long> accounts =
        template.decider("accounts", type, () -> 0L, (balance, each) -> balance + each.change());
    accounts.decide(
        "request" + event.change(), "a", "", balance -> List.of(template.typedMessage(event)));
    return accounts.state("a");
  }

  private ConfigurableApplicationContext start(String id, Class<?> release) {
    RaftLogNode.Builder node =
        RaftLogNode.builder(id)
            .cluster("bank")
            .member("n1", "first")
            .member("n2", "second")
            .transport(network.transport())
            .storage(new MemoryStorage())
            .log("accounts")
            .indexKeys("accounts");
    return new SpringApplicationBuilder(release)
        .web(WebApplicationType.NONE)
        .initializers(
            context ->
                ((GenericApplicationContext) context)
                    .registerBean(RaftLogNode.class, () -> node.start()))
        .run("--spring.config.name=two-releases");
  }
}
