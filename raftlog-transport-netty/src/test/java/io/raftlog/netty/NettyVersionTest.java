package io.raftlog.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.util.Version;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class NettyVersionTest {
  @Test
  void shouldRunWithTheNettyVersionThatTheBuildSelects() {
    // given: the build sets this property when it tests against Netty 4.1
    String expected = System.getProperty("raftlog.test.netty", "4.2.");

    // when, then
    assertThat(Version.identify().get("netty-transport").artifactVersion()).startsWith(expected);
    assertThat(Channel.class.getResource("/io/netty/channel/IoHandlerFactory.class") != null)
        .isEqualTo(expected.startsWith("4.2."));
    NettyVersion.check();
  }

  @Test
  void shouldAcceptNetty41AndNetty42() {
    assertThat(problemOf("4.1.137.Final", "4.1.137.Final")).isNull();
    assertThat(problemOf("4.1.77.Final", "4.1.118.Final")).isNull();
    assertThat(problemOf("4.2.0.Final", "4.2.18.Final")).isNull();
    assertThat(problemOf("unknown", "4.2.18.Final")).isNull();
    assertThat(NettyVersion.problemOf(Map.of())).isNull();
  }

  @Test
  void shouldReportMixedNettyVersions() {
    assertThat(problemOf("4.1.137.Final", "4.2.18.Final"))
        .contains(
            "netty-common 4.1.137.Final",
            "netty-handler 4.2.18.Final",
            "io.raftlog:raftlog ",
            "netty-bom",
            "4.2",
            "4.1.");
  }

  @Test
  void shouldReportANettyVersionThatIsTooOld() {
    assertThat(problemOf("4.1.50.Final", "4.1.50.Final"))
        .startsWith("Netty 4.1.50.Final is on the class path")
        .contains("works with Netty 4.1.", "and 4.2");
    assertThat(problemOf("4.0.56.Final", "4.0.56.Final")).contains("4.0.56.Final");
  }

  private static String problemOf(String common, String handler) {
    return NettyVersion.problemOf(Map.of("netty-common", common, "netty-handler", handler));
  }
}
