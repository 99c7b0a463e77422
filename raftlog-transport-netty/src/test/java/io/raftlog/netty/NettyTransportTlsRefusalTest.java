package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.handler.ssl.SslContext;
import io.netty.pkitesting.X509Bundle;
import io.raftlog.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which peers a TLS-enabled node rejects, and what both sides log. */
@Tag("slow")
final class NettyTransportTlsRefusalTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final int ATTEMPTS = 3;
  private static final TestAuthority OURS = TestAuthority.named("ours");
  private static final TestAuthority OTHERS = TestAuthority.named("others");

  /** A CA with the same name as the trusted CA, but a different key. */
  private static final TestAuthority IMPOSTORS = TestAuthority.named("ours");

  /** The message that n1 logs for an untrusted certificate. */
  private static final String UNTRUSTED = "PKIX path validation failed";

  /**
   * The message that n1 logs when a peer presents no certificate. A peer also presents none if its
   * certificate is from a CA that n1 did not request.
   */
  private static final String NO_CERTIFICATE = "Empty client certificate chain";

  /** The message that either side logs when the other side rejects the TLS handshake. */
  private static final String ALERT_RECEIVED = "Received fatal alert";

  private CapturedLog log;
  private TestCluster cluster;

  @BeforeEach
  void start() {
    log = new CapturedLog();
    start(OURS.member());
  }

  private void start(UnaryOperator<NettyTransport.Builder> configuration) {
    cluster =
        TestCluster.alone(2, builder -> configuration.apply(builder).timing(TestCluster.CALM));
  }

  private void restart(UnaryOperator<NettyTransport.Builder> configuration) {
    cluster.close();
    start(configuration);
  }

  @AfterEach
  void stop() {
    cluster.close();
    log.close();
  }

  @Test
  void shouldRejectAPeerWithoutACertificate() {
    assertHandshakeFails(OURS.wire(null), NO_CERTIFICATE);
  }

  @Test
  void shouldRejectAPeerWithACertificateFromAnotherCa() {
    assertHandshakeFails(OURS.wire(OTHERS.certificate()), NO_CERTIFICATE);
  }

  @Test
  void shouldRejectAPeerWithACertificateFromAnotherCaOfTheSameName() {
    assertHandshakeFails(OURS.wire(IMPOSTORS.certificate()), UNTRUSTED);
  }

  @Test
  void shouldRejectAPeerWithAnExpiredCertificate() {
    assertHandshakeFails(OURS.wire(OURS.expiredCertificate()), "validity check failed");
  }

  @Test
  void shouldRejectAPeerWhoseCertificateIsForServersOnly() {
    assertHandshakeFails(OURS.wire(OURS.serverCertificate()), "Extended key usage does not permit");
  }

  @Test
  void shouldRejectAPlaintextPeer() {
    assertHandshakeFails(RawPeer.Wire.PLAIN, "does not speak TLS");
  }

  private void assertHandshakeFails(RawPeer.Wire wire, String why) {
    PeerIdentity self = RawPeer.identity("n2", UUID.randomUUID());
    for (int i = 0; i < ATTEMPTS; i++) {
      // when, then
      assertThatThrownBy(
              () -> {
                try (RawPeer stranger = RawPeer.dial(cluster.portOf("n1"), wire)) {
                  stranger.greet(self, N1);
                }
              })
          .isInstanceOf(IOException.class);
    }
    await().until(() -> log.linesWith("node=n1", "host=127.0.0.1", "reason=TLS", why).size() == 1);
    assertThat(cluster.node("n1").listener().received()).isEmpty();
    assertThat(cluster.node("n1").listener().disconnected()).isEmpty();
  }

  /** Untrusted input must stay out of the log, even as a hex dump (474554 is "GET"). */
  @Test
  void shouldNotWarnOfTcpHealthChecks() throws IOException {
    RawPeer.checkHealth(cluster.portOf("n1"));
    cluster.close();

    assertThat(log.linesWith("handshake failed")).isEmpty();
  }

  @Test
  void shouldNotEchoOrLogBytesFromAnUnknownPeer() throws IOException {
    try (RawPeer stranger = RawPeer.dial(cluster.portOf("n1"))) {
      stranger.write("GET / HTTP/1.1\r\nHost: n1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(stranger.drain()).isLessThanOrEqualTo(7);
    }
    await().until(() -> log.linesWith("reason=TLS", "does not speak TLS").size() == 1);
    assertThat(log.linesWith("474554")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void shouldNotConnectWithANodeFromAnotherCaOfTheSameName(String protocol) {
    // given: n2 trusts our CA, but its own certificate is from the impostor CA
    restart(OURS.member(OURS.certificate(), protocol));

    // when
    cluster.start("n2", OURS.member(IMPOSTORS.certificate(), protocol));

    // then
    awaitLine("node=n1", "host=127.0.0.1", "reason=TLS", UNTRUSTED);
    awaitLine("node=n2", "peer=n1", "reason=TLS", ALERT_RECEIVED);
    awaitLine("node=n1", "peer=n2", "reason=TLS", UNTRUSTED);
    awaitLine("node=n2", "host=127.0.0.1", "reason=TLS", ALERT_RECEIVED);
    assertNotConnected("n1", "n2");
    assertNotConnected("n2", "n1");
  }

  @Test
  void shouldNotConnectWithANodeFromAnotherCa() {
    // when
    cluster.start("n2", OURS.member(OTHERS.certificate()));

    // then
    awaitLine("node=n1", "host=127.0.0.1", "reason=TLS", NO_CERTIFICATE);
    awaitLine("node=n2", "peer=n1", "reason=TLS", ALERT_RECEIVED);
    awaitLine("node=n1", "peer=n2", "reason=TLS", "unable to find valid certification path");
    awaitLine("node=n2", "host=127.0.0.1", "reason=TLS", ALERT_RECEIVED);
    assertNotConnected("n1", "n2");
    assertNotConnected("n2", "n1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void shouldNotBeDialedByANodeWithoutACertificate(String protocol) {
    // given
    restart(OURS.member(OURS.certificate(), protocol));
    SslContext forDialing = OURS.forDialing(null);
    SslContext forAccepting = OURS.forAccepting(OURS.certificate());

    // when
    cluster.start("n2", builder -> builder.tls(forDialing, forAccepting));

    // then
    awaitLine("node=n1", "host=127.0.0.1", "reason=TLS", NO_CERTIFICATE);
    awaitLine("node=n2", "peer=n1", "reason=TLS", ALERT_RECEIVED);
    assertNotConnected("n2", "n1");
  }

  @Test
  void shouldNotDialANodeWhoseCertificateIsForAnotherHost() {
    // given
    X509Bundle elsewhere = OURS.certificateFor("127.0.0.99");

    // when
    cluster.start("n2", OURS.member(elsewhere));

    // then
    awaitLine("node=n1", "peer=n2", "reason=TLS", "No subject alternative names", "127.0.0.1");
    awaitLine("node=n2", "host=127.0.0.1", "reason=TLS", ALERT_RECEIVED);
    assertNotConnected("n1", "n2");
  }

  /**
   * An application may disable hostname verification on purpose. A Netty 4.1 context does not
   * reveal that choice, so verification stays enabled there.
   */
  @Test
  void shouldSkipHostnameVerificationWhenItIsDisabledOnNetty42() {
    // given
    SslContext forDialing = OURS.forDialingAnyHost(OURS.certificate());
    SslContext forAccepting = OURS.forAccepting(OURS.certificate());
    restart(builder -> builder.tls(forDialing, forAccepting));

    // when
    cluster.start("n2", OURS.member(OURS.certificateFor("127.0.0.99")));

    // then
    if (System.getProperty("raftlog.test.netty", "4.2").startsWith("4.2")) {
      await().until(() -> cluster.node("n1").dialer("n2").isConnected());
    } else {
      awaitLine("node=n1", "peer=n2", "reason=TLS", "No subject alternative names", "127.0.0.1");
      assertNotConnected("n1", "n2");
    }
  }

  @Test
  void shouldNotConnectWithANodeThatDoesNotEncrypt() {
    // when
    cluster.start("n2", builder -> builder.timing(TestCluster.CALM));

    // then
    awaitLine("node=n1", "host=127.0.0.1", "reason=TLS", "the other end does not speak TLS");
    awaitProblem("n2", "n1", "uses TLS and this node does not");
    awaitLine("node=n2", "host=127.0.0.1", "not raftlog's protocol but TLS");
    awaitProblem("n1", "n2", "does not use TLS");
    assertNotConnected("n1", "n2");
    assertNotConnected("n2", "n1");
  }

  private void awaitProblem(String from, String to, String part) {
    await()
        .until(
            () -> cluster.node(from).dialer(to).connection().problem().orElse("").contains(part));
  }

  private void awaitLine(String... parts) {
    await().until(() -> log.linesWith(parts).size() == 1);
  }

  /**
   * Asserts that there is no connection. Call this only after the log shows a failed connection
   * attempt.
   */
  private void assertNotConnected(String from, String to) {
    assertThat(cluster.node(from).dialer(to).isConnected()).isFalse();
    cluster.node(from).send(to, Frames.control("dropped"));
    assertThat(cluster.node(from).dialer(to).droppedFrames()).isEqualTo(1);
    assertThat(cluster.node(to).listener().received()).isEmpty();
  }
}
