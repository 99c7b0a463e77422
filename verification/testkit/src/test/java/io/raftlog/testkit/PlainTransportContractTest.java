package io.raftlog.testkit;

import io.raftlog.spi.Transport;
import org.junit.jupiter.api.Tag;

/** Runs the transport contract against a transport that was written only from the SPI's Javadoc. */
@Tag("long")
@Tag("full")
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
