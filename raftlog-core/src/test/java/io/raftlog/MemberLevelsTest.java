package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.internal.cluster.GossipInbox;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.PreVoteRequest;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.format.message.VoteRequest;
import io.raftlog.internal.format.wire.Addressed;
import io.raftlog.internal.format.wire.NodeHeartbeat;
import io.raftlog.internal.format.wire.WireCodec;
import io.raftlog.internal.replica.port.FeatureLevels;
import io.raftlog.memory.MemoryNetwork;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.Frame;
import io.raftlog.spi.Transport;
import io.raftlog.spi.TransportContext;
import io.raftlog.spi.TransportListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members report their feature levels, and refuse builds before the last release. */
@Tag("slow")
class MemberLevelsTest {
  private static final List<String> IDS = List.of("n1", "n2", "n3");

  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftLogNode> nodes = new ArrayList<>();

  /** The level in the last append request that was sent to each member. */
  private final Map<NodeId, Integer> announced = new ConcurrentHashMap<>();

  private volatile int levelOfN3 = FeatureLevels.LAST_RELEASE;
  private volatile boolean mayN1Lead = true;
  private volatile int levelOfLeader = FeatureLevels.ASSUMED_BY_LAST_RELEASE;

  @AfterEach
  void close() {
    nodes.forEach(RaftLogNode::close);
  }

  @Test
  void shouldAnnounceTheNewLevelOnlyWhileAllMembersHaveIt() {
    start("n1", Envelope::featureLevel);
    start("n2", Envelope::featureLevel);
    start("n3", sent -> Math.min(levelOfN3, sent.featureLevel()));
    awaitAppends();
    assertThat(announced.values()).containsOnly(FeatureLevels.LAST_RELEASE);

    levelOfN3 = FeatureLevels.OWN;
    await().atMost(SOON).until(() -> isAnnounced(FeatureLevels.OWN));

    levelOfN3 = FeatureLevels.LAST_RELEASE;
    await().atMost(SOON).until(() -> isAnnounced(FeatureLevels.LAST_RELEASE));
    assertThat(nodes).allMatch(node -> node.usedFeatureLevel("log").orElseThrow() == 13);
  }

  @Test
  void shouldFollowALeaderThatHasNotHeardFromAMember() {
    startWithASilentMember();

    awaitAppends();

    assertThat(nodes.get(0).log("log").status().endOffset()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4, FeatureLevels.LAST_RELEASE - 1})
  void shouldStayUnreadyBesideBuildsBeforeTheLastRelease(int level) {
    RaftLogNode updated = start("n1", Envelope::featureLevel);
    start("n2", sent -> level);
    start("n3", sent -> level);

    await()
        .atMost(SOON)
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> updated.awaitReady(Duration.ofMillis(10)))
                    .hasMessageContaining("stop all members"));
  }

  @Test
  void shouldRewindUnderALeaderThatHasNotHeardFromAMember() {
    RaftLogNode node = startWithASilentMember();
    awaitAppends();
    RaftLog log = node.log("log");
    get(log.subscription("mails")).close();

    get(log.rewind("mails", StartAt.earliest()));

    assertThat(node.usedFeatureLevel("log")).hasValue(FeatureLevels.REWINDS);
  }

  @Test
  void shouldLetManyKeysWaitOnlyOnceTheLeaderHasHeardFromAllMembers() {
    RaftLogNode node = startWithASilentMember();
    RaftLog log = node.log("log");
    int keys = 4 * KeyProgress.FEW_KEYS;
    for (int key = 0; key < keys; key++) {
      get(log.append("tenants", key, Message.ofText("down").withTextKey("tenant-" + key)));
    }
    get(log.append("tenants", keys, Message.ofText("up").withTextKey("healthy")));
    ConsumerFeed feed =
        log.consume(
            "g",
            ConsumeOptions.DEFAULT.withSlices(2),
            record -> {
              if (record.text().equals("down")) {
                throw RetryLaterException.forKey("no endpoint", Duration.ofHours(1));
              }
            });
    await().atMost(SOON).until(() -> feed.status().problem().contains("feature level 17"));
    await()
        .atMost(SOON)
        .until(() -> node.usedFeatureLevel("log").orElseThrow() == FeatureLevels.WAITING_KEYS);
    assertThat(feed.status().handled()).isZero();

    levelOfLeader = FeatureLevels.LAST_RELEASE;

    await().atMost(SOON).until(() -> feed.status().handled() == 1);
    await()
        .atMost(SOON)
        .until(() -> node.usedFeatureLevel("log").orElseThrow() == FeatureLevels.MANY_WAITING_KEYS);
  }

  /**
   * Starts members whose leader stamps its messages as the last release does while a member is
   * silent. Returns n1, which stays a follower, even if a busy host causes elections.
   */
  private RaftLogNode startWithASilentMember() {
    mayN1Lead = false;
    for (String id : IDS) {
      start(
          id,
          sent ->
              sent.message() instanceof AppendRequest ? levelOfLeader : FeatureLevels.LAST_RELEASE);
    }
    nodes.forEach(node -> await().atMost(SOON).until(node::isReady));
    return nodes.get(0);
  }

  private boolean isAnnounced(int level) {
    return announced.values().stream().filter(last -> last == level).count() >= 2;
  }

  private void awaitAppends() {
    for (RaftLogNode node : nodes) {
      await().atMost(SOON).until(node::isReady);
      get(node.log("log").append(node.id().value(), 0, bytes("x")));
    }
  }

  private RaftLogNode start(String id, ToIntFunction<Envelope> level) {
    RaftLogNode node =
        RaftLogNode.builder(id)
            .cluster("test")
            .members("n1=a,n2=b,n3=c")
            .transport(new Restamping(network.transport(), level))
            .storage(new MemoryStorage())
            .log("log", TestCluster.fast().build())
            .indexKeys("log")
            .start();
    nodes.add(node);
    return node;
  }

  /** Replaces the feature level in a member's Raft messages. */
  private final class Restamping implements Transport {
    private final WireCodec codec = new WireCodec();
    private final Transport transport;
    private final ToIntFunction<Envelope> level;

    Restamping(Transport transport, ToIntFunction<Envelope> level) {
      this.transport = transport;
      this.level = level;
    }

    @Override
    public void start(TransportContext context, TransportListener listener) {
      transport.start(context, listener);
    }

    @Override
    public void send(NodeId to, Frame frame) {
      if (GossipInbox.isGossip(frame) || NodeHeartbeat.isIn(frame)) {
        transport.send(to, frame);
        return;
      }
      Addressed sent = codec.decode(frame.header().duplicate());
      RaftMessage message = sent.envelope().message();
      boolean isCampaign = message instanceof PreVoteRequest || message instanceof VoteRequest;
      if (isCampaign && !mayN1Lead && sent.envelope().from().value().equals("n1")) {
        return;
      }
      Envelope stamped = sent.envelope().with(message, level.applyAsInt(sent.envelope()));
      if (stamped.message() instanceof AppendRequest) {
        announced.put(to, stamped.featureLevel());
      }
      transport.send(
          to, new Frame(frame.priority(), codec.encode(sent.logId(), stamped), frame.body()));
    }

    @Override
    public boolean isInProcess() {
      return true;
    }

    @Override
    public void close() {
      transport.close();
    }
  }
}
