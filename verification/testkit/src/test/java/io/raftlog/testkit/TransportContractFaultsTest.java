package io.raftlog.testkit;

import io.raftlog.spi.Transport;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that each {@link TransportContract} test fails for a transport with the matching fault.
 */
@Tag("long")
@Tag("full")
class TransportContractFaultsTest {
  private static TransportFault fault = TransportFault.LOSES_A_BYTE;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void shouldDetectTheInjectedFault(TransportFault broken) {
    // given
    fault = broken;
    // when, then
    SuiteRun.assertNotices(Broken.class, broken.test(), broken);
  }

  @Test
  void shouldHaveAFaultForEachTest() {
    SuiteRun.assertAllHaveAFault(
        TransportContract.class,
        Arrays.stream(TransportFault.values())
            .filter(broken -> broken != TransportFault.NONE)
            .map(TransportFault::test));
  }

  /**
   * The suite with a faulty transport. It is nested, so that the build does not run it directly.
   */
  static final class Broken extends TransportContract {
    @Override
    protected Transport newTransport() {
      return new PlainTransport(fault);
    }

    @Override
    protected long maxOutboundBytes() {
      return PlainPeer.MAX_QUEUED_BYTES;
    }

    @Override
    protected Duration patience() {
      return Duration.ofMillis(500);
    }
  }
}
