package io.raftlog.testkit;

import io.raftlog.spi.Transport;
import org.junit.jupiter.api.Tag;

/** The suite over a transport that was written after the SPI's Javadoc alone. */
@Tag("long")
class PlainTransportContractTest extends TransportContract {
  @Override
  protected Transport newTransport() {
    return new PlainTransport(TransportFault.NONE);
  }

  @Override
  protected long maxOutboundBytes() {
    return PlainPeer.MAX_QUEUED_BYTES;
  }
}
