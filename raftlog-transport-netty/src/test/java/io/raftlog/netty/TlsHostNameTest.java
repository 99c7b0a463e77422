package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.pkitesting.X509Bundle;
import io.raftlog.NodeId;
import io.raftlog.NodeStartException;
import io.raftlog.spi.TransportContext;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** No certificate is valid for a host name with an underscore. */
@Tag("slow")
final class TlsHostNameTest {
  private static final TestAuthority OURS = TestAuthority.named("ours");
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final String ADDRESS = "raft_" + TestCluster.UNRESOLVABLE + ":7400";

  @Test
  void shouldNotStartAMember() {
    TransportContext context = contextWithUnderscore();
    try (NettyTransport transport = OURS.member().apply(NettyTransport.builder()).build()) {
      assertThatThrownBy(() -> transport.start(context, new RecordingListener()))
          .hasMessageContainingAll("member n2", ADDRESS, "underscore")
          .isInstanceOfSatisfying(
              NodeStartException.class,
              e -> assertThat(e.reason()).isEqualTo(NodeStartException.Reason.BAD_ADDRESS));
    }
  }

  @Test
  void shouldNotStartAClient() {
    NettyDialer dialer = NettyClients.dial("127.0.0.1:7600," + ADDRESS).tls(OURS.forDialing(null));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> dialer.start(new NodeId("c1")))
        .withMessageContainingAll(ADDRESS, "underscore");
  }

  @Test
  void shouldReportTheAddressOfAnAddedMember() {
    try (TestCluster cluster = TestCluster.alone(1, OURS.member())) {
      NettyTransport transport = cluster.node("n1").transport();
      Map<NodeId, String> members = new HashMap<>(cluster.contextOf("n1").addresses());
      members.put(N2, ADDRESS);

      assertThat(transport.setMembers(members)).isTrue();

      await()
          .ignoreExceptions()
          .until(() -> transport.connections().get(N2).problem().get().contains("underscore"));
    }
  }

  @Test
  void shouldAcceptTheNameWithoutTls() {
    assertStarts(NettyTransport.builder().withoutTls());
  }

  @Test
  @DisabledIfSystemProperty(
      named = "raftlog.test.netty",
      matches = "4\\.1.*",
      disabledReason = "host names are always verified on Netty 4.1")
  void shouldAcceptTheNameIfHostNamesAreNotVerified() {
    X509Bundle certificate = OURS.certificate();

    assertStarts(
        NettyTransport.builder()
            .tls(OURS.forDialingAnyHost(certificate), OURS.forAccepting(certificate)));
  }

  private static void assertStarts(NettyTransport.Builder builder) {
    try (NettyTransport transport = builder.build()) {
      transport.start(contextWithUnderscore(), new RecordingListener());

      assertThat(transport.running().dialer(N2)).isNotNull();
    }
  }

  private static TransportContext contextWithUnderscore() {
    Map<NodeId, String> members = TestCluster.freeAddresses(1);
    members.put(N2, ADDRESS);
    return new TransportContext(TestCluster.ID, N1, UUID.randomUUID(), members);
  }
}
