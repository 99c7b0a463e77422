package io.raftlog.netty.internal.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LastKnownHostsTest {
  private final Queue<Runnable> lookups = new ArrayDeque<>();
  private final Queue<Runnable> timeouts = new ArrayDeque<>();
  private List<InetAddress> answer = List.of();
  private final LastKnownHosts hosts =
      new LastKnownHosts(
          host -> {
            if (answer.isEmpty()) {
              throw new UnknownHostException(host);
            }
            return answer.toArray(InetAddress[]::new);
          },
          lookups::add,
          timeouts::add);

  @Test
  void shouldFailForANameThatWasNeverResolved() {
    assertThatThrownBy(() -> resolveTo()).hasCauseInstanceOf(UnknownHostException.class);
  }

  @Test
  void shouldUseTheLatestAddressesWhenALookupFails() throws Exception {
    assertThat(resolveTo(ip(1))).containsExactly(ip(1));
    assertThat(resolveTo(ip(3), ip(2))).containsExactly(ip(2), ip(3));

    assertThat(resolveTo()).containsExactly(ip(2), ip(3));
  }

  @Test
  void shouldNotWaitForASlowLookupButRememberItsResult() throws Exception {
    resolveTo(ip(1));
    var first = hosts.resolve("members");
    var second = hosts.resolve("members");

    timeouts.forEach(Runnable::run);

    assertThat(first).isCompletedWithValue(List.of(ip(1)));
    assertThat(second).isCompletedWithValue(List.of(ip(1)));
    assertThat(lookups).hasSize(1);
    answer = List.of(ip(2));
    lookups.remove().run();
    assertThat(resolveTo()).containsExactly(ip(2));
  }

  private List<InetAddress> resolveTo(InetAddress... addresses) {
    answer = List.of(addresses);
    var result = hosts.resolve("members");
    lookups.remove().run();
    return result.join();
  }

  private static InetAddress ip(int last) throws UnknownHostException {
    return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
  }
}
