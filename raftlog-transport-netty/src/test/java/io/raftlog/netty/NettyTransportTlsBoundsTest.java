package io.raftlog.netty;

/** Runs the memory limit tests with TLS, whose buffers must fit within the same limits. */
final class NettyTransportTlsBoundsTest extends NettyTransportBoundsTest {
  private static final TestAuthority AUTHORITY = TestAuthority.named("authority");

  @Override
  NettyTransport.Builder configure(NettyTransport.Builder builder) {
    return AUTHORITY.member().apply(builder);
  }

  @Override
  RawPeer.Wire wire() {
    return AUTHORITY.wire(AUTHORITY.certificate());
  }
}
