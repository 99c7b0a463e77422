package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs listeners whose payload classes have a supertype with {@link RaftLogType}. */
@RaftLogCluster(nodes = 1, logs = "test")
@Tag("slow")
class TypeHierarchyTest {
  @RaftLogType("event")
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(Paid.class),
    @JsonSubTypes.Type(Refunded.class),
    @JsonSubTypes.Type(Opened.class),
    @JsonSubTypes.Type(Closed.class)
  })
  interface Event {}

  @RaftLogType("paid")
  record Paid(int id) implements Event {}

  @RaftLogType("reversal")
  interface Reversal extends Event {}

  @RaftLogType("refunded")
  record Refunded(int id) implements Reversal {}

  record Opened(int id) implements Event {}

  record Closed(int id) implements Event {}

  @RaftLogType("paid")
  @JsonIgnoreProperties("@type")
  record PaidView(int id) {}

  record Credit(int id) {}

  interface Shop {
    record Opened(String city) {}
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Refund.class), @JsonSubTypes.Type(Fee.class)})
  static class Payment {}

  static final class Refund extends Payment {}

  static final class Fee extends Payment {}

  @AutoClose private final LogLines lines = new LogLines("io.raftlog.spring.internal.payloads");
  private final List<Object> single = new CopyOnWriteArrayList<>();
  private final List<Object> batched = new CopyOnWriteArrayList<>();
  private final List<Object> routed = new CopyOnWriteArrayList<>();

  final class Correct {
    @RaftLogListener(log = "test", subscription = "view")
    void audit(PaidView event) {}

    @RaftLogListener(log = "test", subscription = "single")
    void single(Event event) {
      single.add(event);
    }

    @RaftLogListener(log = "test", subscription = "batched", batch = true)
    void batch(List<Event> events) {
      batched.addAll(events);
    }

    @RaftLogListener(log = "test", subscription = "routed")
    void other(Event event) {
      routed.add(event);
    }

    @RaftLogListener(log = "test", subscription = "routed")
    void refund(Refunded event) {
      routed.add("refund");
    }
  }

  @RaftLogListener(log = "test", subscription = "levels")
  final class Levels {
    @RaftLogHandler
    void any(LogRecord record) {
      routed.add("default");
    }

    @RaftLogHandler
    void event(Event event) {
      routed.add("event");
    }

    @RaftLogHandler
    void reversal(Reversal event) {
      routed.add("reversal");
    }
  }

  @RaftLogListener(log = "test", subscription = "ledger")
  final class Ledger {
    @RaftLogHandler
    void any(LogRecord record) {
      routed.add("default");
    }

    @RaftLogHandler
    void paid(Payment payment) {
      routed.add("paid");
    }

    @RaftLogHandler
    void charged(Fee fee) {
      routed.add("charged");
    }
  }

  @Test
  void shouldDeliverSubtypesToEveryFormOfListenerWithoutAWarning(TestCluster cluster) {
    Closed last = new Closed(4);
    List<Object> events = List.of(new Paid(1), new Refunded(2), new Opened(3), last);
    try (var context = Contexts.on(cluster.leader("test"), new Correct())) {
      cluster.await(context.getBean(RaftLogTemplate.class).appendAll("test", events));
      cluster.await(() -> single.contains(last) && batched.contains(last) && routed.contains(last));
    }
    assertThat(single).isEqualTo(events);
    assertThat(batched).isEqualTo(events);
    assertThat(routed).containsExactly(new Paid(1), "refund", new Opened(3), last);
    assertThat(lines.warnings()).isEmpty();
  }

  @Test
  void shouldRouteASubtypeToTheMethodOfItsNearestSupertype(TestCluster cluster) {
    List<Object> events = List.of(new Paid(1), new Refunded(2), new Credit(3));
    try (var context = Contexts.on(cluster.leader("test"), new Levels())) {
      cluster.await(context.getBean(RaftLogTemplate.class).appendAll("test", events));
      cluster.await(() -> routed.size() == events.size());
    }
    assertThat(routed).containsExactly("event", "reversal", "default");
  }

  @Test
  void shouldTellAnOldRecordOfASubtypeFromAnUnrelatedClassWithItsSimpleName(TestCluster cluster) {
    Closed last = new Closed(2);
    try (var context = Contexts.on(cluster.leader("test"), new Correct())) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      Message old = template.message(new Opened(1)).withTextHeader(RaftLogType.HEADER, "Opened");
      cluster.await(template.appendAll("test", List.of(new Shop.Opened("Oslo"), old, last)));
      cluster.await(() -> single.contains(last) && batched.contains(last) && routed.contains(last));
    }
    assertThat(List.of(single, batched, routed)).containsOnly(List.of(new Opened(1), last));
  }

  @Test
  void shouldNotMistakeAMalformedOldRecordOfASubtypeForAnUnrelatedClass(TestCluster cluster) {
    try (var context = Contexts.on(cluster.leader("test"), new Object())) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      String malformed = "{\"@type\":\"TypeHierarchyTest$Opened\",\"id\":\"one\"}";
      cluster.await(
          template.append(
              "test", Message.ofText(malformed).withTextHeader(RaftLogType.HEADER, "Opened")));
      LogRecord record = cluster.await(cluster.log("test").read(0)).records().get(0);

      assertThatIllegalArgumentException()
          .isThrownBy(() -> template.value(record, Event.class))
          .withStackTraceContaining("InvalidFormatException");
    }
  }

  @Test
  void shouldWarnOfASubclassThatBypassesTheDefaultMethod(TestCluster cluster) {
    try (LogLines routes = new LogLines("io.raftlog.spring.internal.listeners.ListenerRoutes");
        var context = Contexts.on(cluster.leader("test"), new Ledger())) {
      assertThat(routes.warnings())
          .singleElement()
          .asString()
          .contains(".paid", "$Refund]", ".any")
          .doesNotContain("$Fee");

      cluster.await(
          context
              .getBean(RaftLogTemplate.class)
              .appendAll("test", List.of(new Refund(), new Fee(), new Credit(1))));
      cluster.await(() -> routed.size() == 3);
    }
    assertThat(routed).containsExactly("paid", "charged", "default");
  }
}
