package io.raftlog.internal.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ClientAccess;
import io.raftlog.ClientRights;
import io.raftlog.ConsumeOptions;
import io.raftlog.LogOptions;
import io.raftlog.Message;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.internal.remote.client.MemberLink;
import io.raftlog.internal.shared.LatestStarts;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link StartAt#latest} finds the moment of the call even if the caller's clock is wrong. */
@Tag("slow")
class LatestStartTest {
  private static final String LOG = "orders";
  private static final String TOKEN = "token-of-the-tests";
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final LogOptions OPTIONS =
      LogOptions.builder()
          .electionTimeout(Duration.ofSeconds(2))
          .heartbeatInterval(Duration.ofMillis(50))
          .build();

  private final MemoryNetwork network = new MemoryNetwork();
  private final Deque<Runnable> closes = new ArrayDeque<>();

  /** How far the clocks of the members a and b are set forward. */
  private final AtomicLong leapMillis = new AtomicLong();

  @AfterEach
  void close() {
    network.heal();
    closes.forEach(Runnable::run);
  }

  @ParameterizedTest
  @CsvSource({"true, -30000", "true, 30000", "false, -30000", "false, 30000"})
  void shouldDeliverExactlyTheRecordsAfterTheCall(boolean isClient, long skewMillis)
      throws Exception {
    LongSupplier right = () -> System.currentTimeMillis() + leapMillis.get();
    LongSupplier wrong = () -> right.getAsLong() + skewMillis;
    RaftLog writer = member("a", right).log(LOG);
    member("b", right);
    // The client's member has a wrong clock too, and never leads.
    Node follower = member("c", wrong);
    await().atMost(SOON).until(() -> follower.log(LOG).status().caughtUp());
    if (writer.status().leader().filter(follower.id()::equals).isPresent()) {
      writer.transferLeadership("a").get(20, SECONDS);
    }
    network.isolate(new NodeId("c"));
    RaftLog caller = isClient ? clientOf(follower, wrong).log(LOG) : follower.log(LOG);
    writer.append("p", 0, Message.ofText("old")).get(20, SECONDS);
    // Make the old record older than any round trip, but younger than the skew.
    leapMillis.set(15_000);
    List<String> subscribed = new CopyOnWriteArrayList<>();
    List<String> consumed = new CopyOnWriteArrayList<>();

    caller.subscribe(StartAt.latest(), record -> subscribed.add(record.text()));
    caller.consume(
        "g",
        ConsumeOptions.DEFAULT.withStart(StartAt.latest()),
        record -> consumed.add(record.text()));
    CompletableFuture<Long> offset =
        LatestStarts.of(caller).latestOffset(wrong.getAsLong(), System.nanoTime());
    writer.append("p", 1, Message.ofText("meanwhile")).get(20, SECONDS);
    network.heal();

    assertThat(offset.get(20, SECONDS)).isEqualTo(1);
    writer.append("p", 2, Message.ofText("new")).get(20, SECONDS);
    await().atMost(SOON).until(() -> subscribed.contains("new") && consumed.contains("new"));
    assertThat(subscribed).containsExactly("meanwhile", "new");
    assertThat(consumed).containsExactly("meanwhile", "new");
  }

  private Node member(String id, LongSupplier clock) {
    NodeConfig config =
        new NodeConfig(
            new NodeId(id),
            "test",
            Map.of(new NodeId("a"), "a", new NodeId("b"), "b", new NodeId("c"), "c"),
            network.transport(),
            new MemoryStorage(),
            Map.of(LOG, OPTIONS),
            Set.of(),
            null,
            id.equals("c"),
            Duration.ZERO,
            null);
    Node node = Node.start(config, () -> withClock(new SystemNodeRuntime(config), clock));
    closes.push(node::close);
    return node;
  }

  private Client clientOf(Node member, LongSupplier clock) {
    member.serveClients(
        network.listen(), ClientAccess.ofToken(TOKEN, ClientRights.of("tests").allowAll("*")));
    NodeId id = new NodeId("client");
    SystemRuntime runtime =
        new SystemRuntime(id, null) {
          @Override
          public LongSupplier wallClock() {
            return clock;
          }
        };
    MemberLink.Config config = new MemberLink.Config(id, "test", () -> TOKEN, network.dial("c"));
    Client client = Client.start(config, runtime, Duration.ofSeconds(1));
    closes.push(client::close);
    return client;
  }

  static NodeRuntime withClock(NodeRuntime runtime, LongSupplier clock) {
    return (NodeRuntime)
        Proxy.newProxyInstance(
            NodeRuntime.class.getClassLoader(),
            new Class<?>[] {NodeRuntime.class},
            (proxy, method, arguments) ->
                method.getName().equals("wallClock") ? clock : method.invoke(runtime, arguments));
  }
}
