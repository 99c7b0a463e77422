package io.raftlog.netty;

import io.raftlog.spi.Transport;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;

/** Runs the testkit's transport contract tests over TLS. */
@Tag("long")
class NettyTransportTlsContractTest extends NettyTransportContractTest {
  private static final UnaryOperator<NettyTransport.Builder> MEMBER =
      TestAuthority.named("authority").member();

  @Override
  protected Transport newTransport() {
    return MEMBER
        .apply(NettyTransport.builder())
        .timing(TestCluster.FAST)
        .maxOutboundBytesPerPeer(maxOutboundBytes())
        .build();
  }
}
