package io.raftlog.netty.internal.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.ModuleThreads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which address a node binds, and what it warns about, when its own address resolves to
 * loopback.
 */
final class ListenAddressTest {
  /** The simulated name resolution of a Debian host named vm-1. */
  private static final Map<String, String> HOSTS =
      Map.of(
          "vm-1", "127.0.1.1",
          "vm-1.example.org", "127.0.1.1",
          "vm-2", "192.0.2.2",
          "localhost", "127.0.0.1");

  private final HostResolver resolver =
      new HostResolver(ListenAddressTest::lookUp, ModuleThreads.factory("resolver"), 32);

  private static InetAddress[] lookUp(String host) throws UnknownHostException {
    String address = Character.isDigit(host.charAt(0)) ? host : HOSTS.get(host);
    if (address == null) {
      throw new UnknownHostException(host);
    }
    return InetAddress.getAllByName(address);
  }

  @AfterEach
  void close() {
    resolver.close();
  }

  private ListenAddress choose(String own, String... others) {
    Map<NodeId, Address> members = new HashMap<>();
    for (String other : others) {
      members.put(new NodeId("n" + (members.size() + 2)), Address.parse(other));
    }
    return ListenAddress.of(Address.parse(own), members, resolver);
  }

  @Test
  void shouldListenOnAllAddressesWhenTheHostNameIsLoopbackAndPeersAreRemote() {
    // when
    ListenAddress chosen = choose("vm-1:7400", "vm-2:7400", "vm-3-not-up-yet:7400");

    // then
    assertThat(chosen.socket().getAddress().isAnyLocalAddress()).isTrue();
    assertThat(chosen.socket().getPort()).isEqualTo(7400);
    assertThat(chosen.warning()).contains("vm-1", "127.0.1.1", "[n2, n3]", "bindAddress");
  }

  @Test
  void shouldStayOnLoopbackWhenAllMembersAreOnThisHost() {
    for (ListenAddress chosen :
        new ListenAddress[] {
          choose("vm-1:7401", "vm-1:7402", "VM-1:7403"),
          choose("vm-1:7401", "vm-1.example.org:7402", "127.0.0.1:7403"),
          choose("vm-1:7401")
        }) {
      assertThat(chosen.socket().getAddress().getHostAddress()).isEqualTo("127.0.1.1");
      assertThat(chosen.warning()).isNull();
    }
  }

  @Test
  void shouldStayOnLoopbackWhenLoopbackIsConfiguredExplicitly() {
    for (String own : new String[] {"127.0.0.1:7400", "localhost:7400"}) {
      // when
      ListenAddress chosen = choose(own, "vm-2:7400");

      // then
      assertThat(chosen.socket().getAddress().getHostAddress()).isEqualTo("127.0.0.1");
      assertThat(chosen.warning()).contains(own, "[n2]", "give this node an address");
    }
  }

  @Test
  void shouldListenOnTheConfiguredNonLoopbackAddress() {
    // when
    ListenAddress chosen = choose("vm-2:7400", "vm-3-not-up-yet:7400");

    // then
    assertThat(chosen.socket().getAddress().getHostAddress()).isEqualTo("192.0.2.2");
    assertThat(chosen.warning()).isNull();
  }

  @Test
  void shouldFailWhenTheLocalHostNameDoesNotResolve() {
    assertThatThrownBy(() -> choose("vm-9:7400", "vm-2:7400"))
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(UnknownHostException.class);
  }
}
