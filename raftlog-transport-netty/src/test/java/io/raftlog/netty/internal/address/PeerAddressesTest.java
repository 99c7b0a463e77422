package io.raftlog.netty.internal.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerAddressesTest {
  private static final InetAddress A = ip("10.0.0.1");
  private static final InetAddress B = ip("10.0.0.2");
  private static final InetAddress C = ip("10.0.0.3");

  private final PeerAddresses addresses = new PeerAddresses();

  private static InetAddress ip(String literal) {
    return NetUtil.createInetAddressFromIpAddressString(literal);
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.6, 10.0.0.1,  0.0.0.0,   7400, true",
    "127.0.0.6, 10.0.0.1,  10.0.0.1,  7401, true",
    "127.0.0.6, 127.0.0.1, 0.0.0.0,   7400, true",
    "127.0.0.1, 127.0.0.1, 127.0.0.1, 7400, true",
    "10.0.0.1,  10.0.0.1,  0.0.0.0,   7400, true",
    "::1,       fd00::1,   ::,        7400, true",
    "10.0.0.2,  10.0.0.1,  0.0.0.0,   7400, false",
    "10.0.0.1,  10.0.0.1,  0.0.0.0,   7401, false",
    "127.0.0.2, 127.0.0.1, 127.0.0.1, 7400, false"
  })
  void shouldRecognizeAProxyOnThisHost(
      String source, String local, String listening, int memberPort, boolean expected) {
    InetSocketAddress ownEnd = new InetSocketAddress(ip(local), 7400);

    assertThat(PeerAddresses.isLocalProxy(ip(source), ownEnd, ip(listening), memberPort))
        .isEqualTo(expected);
  }

  @Test
  void shouldPreferAnUncachedResultUntilTheCacheChanges() {
    addresses.onCachedLookup(List.of(A, B));
    assertThat(addresses.onUncachedLookup(List.of(B, A))).isFalse();
    assertThat(addresses.onUncachedLookup(List.of(B, C))).isTrue();

    addresses.onCachedLookup(List.of(B, A));
    assertThat(addresses.candidates(false)).containsExactly(B, C, A);

    addresses.onCachedLookup(List.of(C));
    assertThat(addresses.candidates(false)).containsExactly(C);
  }

  /** Regression: each reconnect first waited for the address of a wildcard record. */
  @Test
  void shouldTryADisprovedResultLastUntilTheMemberIsReachedThere() {
    disproveB();

    addresses.onUncachedLookup(List.of(B));
    assertThat(addresses.candidates(false)).containsExactly(A, B);
    assertThat(addresses.isOutdated(A)).isFalse();

    addresses.setReached(B);
    assertThat(addresses.candidates(false)).containsExactly(B, A);
    assertThat(addresses.isOutdated(A)).isTrue();
  }

  @Test
  void shouldRememberADisprovedResultIfOnlySomeLookupsReturnIt() {
    disproveB();

    addresses.onUncachedLookup(List.of(A));
    addresses.setReached(A);
    addresses.onUncachedLookup(List.of(B));

    assertThat(addresses.candidates(false)).containsExactly(A, B);
  }

  @Test
  void shouldPreferANewResultAfterADisprovedResult() {
    disproveB();

    assertThat(addresses.onUncachedLookup(List.of(C))).isTrue();

    assertThat(addresses.candidates(false)).containsExactly(C, A);
    assertThat(addresses.isOutdated(A)).isTrue();
  }

  private void disproveB() {
    addresses.onCachedLookup(List.of(A));
    addresses.onUncachedLookup(List.of(B));
    addresses.setReached(A);
  }

  @Test
  void shouldTryAStoppedMembersSourceAddressOnlyIfItWasReachedThere() {
    addresses.onCachedLookup(List.of(A));
    addresses.setSource(B);
    assertThat(addresses.candidates(true)).containsExactly(A, B);
    assertThat(addresses.candidates(false)).containsExactly(A);

    addresses.setReached(B);
    assertThat(addresses.candidates(false)).containsExactly(B, A);
  }
}
