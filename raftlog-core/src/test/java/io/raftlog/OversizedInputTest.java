package io.raftlog;

import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.TestCluster.get;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.management.ThreadMXBean;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each call rejects oversized input without copying it, on members and on clients. */
@Tag("slow")
@SuppressWarnings("FutureReturnValueIgnored") // await joins the futures that the calls return.
class OversizedInputTest {
  private static final String MACHINE = "machine";
  private static final long MAX_ALLOCATED_BYTES = 4 << 20;

  /** More than any log accepts. */
  private final byte[] huge = new byte[17 << 20];

  private final String hugeText = "x".repeat(huge.length);

  /** More than this log accepts. */
  private final byte[] large = new byte[8 << 20];

  private final ServedCluster cluster =
      new ServedCluster(
          TestCluster.CALM,
          id -> RaftLogNode.builder(id).indexKeys(LOG).log(MACHINE, TestCluster.CALM));
  private final Map<String, Callable<?>> calls = new LinkedHashMap<>();

  private static final class Stateless implements StateMachine, NamedQueries {
    @Override
    public byte[] apply(LogRecord command) {
      return new byte[0];
    }

    @Override
    public byte[] answer(String name, byte[] arguments) {
      return new byte[0];
    }

    @Override
    public void save(DataOutputStream out) {}

    @Override
    public void load(DataInputStream in) {}
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldRejectAnOversizedMessage() {
    Message half = Message.of(large).withKey(new byte[1 << 20]);
    calls.put("of", () -> Message.of(huge));
    calls.put("ofText", () -> Message.ofText(hugeText));
    calls.put("withKey", () -> half.withKey(huge));
    calls.put("withTextKey", () -> half.withTextKey(hugeText));
    calls.put("withHeader, in total", () -> half.withHeader("name", large));
    calls.put("withHeader, name", () -> half.withHeader(hugeText, new byte[0]));
    calls.put("withTextHeader", () -> half.withTextHeader("name", hugeText));

    assertAllAreRejectedWithoutCopying();
  }

  @Test
  void shouldRejectOversizedInputOnAMember() {
    RaftLogNode node = cluster.node("n1");
    Replicated<Stateless> machine = node.replicated(MACHINE, Stateless::new);
    calls.put("submitUntilAnswered", () -> machine.submitUntilAnswered(large));
    addCallsOf(node);

    assertAllAreRejectedWithoutCopying();
  }

  @Test
  void shouldRejectOversizedInputOnAClient() {
    ServedCluster.MEMBERS.forEach(id -> cluster.node(id).replicated(MACHINE, Stateless::new));
    RaftLogClient client = cluster.client("c1");
    addCallsOf(client);

    assertAllAreRejectedWithoutCopying();
    assertThat(catchThrowable(() -> client.commands(MACHINE).submit("x".repeat(256), new byte[0])))
        .hasMessageStartingWith("a request id must be");
  }

  private void addCallsOf(RaftLogs logs) {
    RaftLog log = logs.log(LOG);
    Producer producer = get(log.producer("producer"));
    get(producer.append(new byte[1]));
    Subscription subscription = get(log.subscription("subscription"));
    Commands commands = logs.commands(MACHINE);
    get(commands.submit(new byte[0]));
    Events events = logs.events(LOG);
    Decider<Long> decider = logs.decider(LOG, () -> 0L, (count, event) -> count + 1);
    Message message = Message.of(large).withTextKey("key");
    Message fitting = Message.of(new byte[100_000]);
    List<Message> many = nCopies(200, fitting);
    String longKey = "k".repeat(500_000);
    List<Message> small = nCopies(100, Message.ofText(""));

    calls.put("log", () -> logs.log(hugeText));
    calls.put("append, id", () -> log.append(hugeText, 0, new byte[0]));
    calls.put("append, payload", () -> log.append("p", 0, large));
    calls.put(
        "append, list",
        () -> log.appendMessages("p", 0, nCopies(2_000_000, Message.of(new byte[0]))));
    calls.put("append, message", () -> log.append("p", 0, message));
    calls.put("appendMessages", () -> log.appendMessages("p", 0, many));
    calls.put("producer", () -> log.producer(hugeText));
    calls.put("producer, payload", () -> producer.append(large));
    calls.put(
        "producer, list",
        () -> producer.appendMessages(nCopies(2_000_000, Message.of(new byte[0]))));
    calls.put("producer, messages", () -> producer.appendMessages(many));
    calls.put("subscription", () -> log.subscription(hugeText));
    calls.put("consume", () -> log.consume(hugeText, record -> {}));
    calls.put("commit", () -> subscription.commit(1, many));
    calls.put("submit", () -> commands.submit(large));
    calls.put("submit with id", () -> commands.submit("id", large));
    calls.put("submit, id", () -> commands.submit(hugeText, new byte[0]));
    calls.put("ask, arguments", () -> commands.ask("query", large, ReadOptions.DEFAULT));
    calls.put("ask, name", () -> commands.ask(hugeText, new byte[0], ReadOptions.DEFAULT));
    calls.put("events, id", () -> events.append(hugeText, "key", 0, List.of(fitting)));
    calls.put("events, list", () -> events.append("key", 0, many));
    calls.put("events, repeated key", () -> events.append(longKey, 0, small));
    calls.put("events, versions", () -> events.append("id", Map.of(hugeText, 0L), small));
    calls.put("appendRequest", () -> events.appendRequest("id", message));
    calls.put("read", () -> events.read(hugeText, 0, event -> {}));
    calls.put("last", () -> events.last(hugeText));
    calls.put("find", () -> events.find("id", hugeText));
    calls.put("state", () -> decider.state(hugeText));
    calls.put("decide, request", () -> decider.decide("id", "key", hugeText, count -> small));
    calls.put("decide, events", () -> decider.decide("id", "key", "", count -> many));
  }

  private void assertAllAreRejectedWithoutCopying() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    SoftAssertions softly = new SoftAssertions();
    calls.forEach(
        (name, call) -> {
          long before = threads.getCurrentThreadAllocatedBytes();
          Throwable thrown = catchThrowable(() -> await(call.call()));
          long allocated = threads.getCurrentThreadAllocatedBytes() - before;
          softly
              .assertThat(thrown == null ? null : Failure.of(thrown).cause())
              .as(name)
              .isInstanceOf(IllegalArgumentException.class);
          softly.assertThat(allocated).as(name).isLessThan(MAX_ALLOCATED_BYTES);
        });
    softly.assertAll();
  }

  private static void await(Object result) {
    if (result instanceof CompletableFuture<?> future) {
      future.join();
    }
  }
}
