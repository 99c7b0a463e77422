package io.raftlog.netty.internal.address;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UncachedLookupTest {
  private final InetAddress[] loopback = {InetAddress.getLoopbackAddress()};
  private long nowNanos;

  @TempDir Path etc;

  private Path hosts() {
    return etc.resolve("hosts");
  }

  @Test
  void shouldBypassTheJdksDnsCache() throws Exception {
    // "localhost" is the only name that resolves everywhere, so it stands in for a name in DNS.
    HostLookup jdk = host -> HostLookup.JDK.addressesOf(host.replace("-1", ""));
    HostLookup lookup = new UncachedLookup(jdk, null, hosts(), () -> nowNanos);
    InetAddress first = lookup.addressesOf("localhost-1")[0];
    assertThat(lookup.addressesOf("localhost-1")[0]).isSameAs(first);

    nowNanos += TimeUnit.SECONDS.toNanos(1);

    assertThat(lookup.addressesOf("localhost-1")[0]).isEqualTo(first).isNotSameAs(first);
  }

  @ParameterizedTest
  @CsvSource({"localhost, true", "app.localhost, true", "orders, true", "Pod, true", "old, false"})
  void shouldKeepTheSpellingOfLocalhostAndOfNamesInTheHostsFile(String name, boolean isKept)
      throws Exception {
    Files.write(hosts(), "# caf\u00e9\r\n127.0.0.3\tPod orders # old\r\n".getBytes(ISO_8859_1));
    Set<String> requested = new HashSet<>();
    HostLookup system =
        host -> {
          requested.add(host);
          return loopback;
        };

    new UncachedLookup(system, null, hosts(), () -> nowNanos).addressesOf(name);

    assertThat(requested).singleElement().matches(host -> host.equals(name) == isKept);
  }

  @Test
  void shouldUseABoundedNumberOfSpellingsAndFallBackToTheConfiguredName() throws Exception {
    Set<String> rejected = new HashSet<>();
    HostLookup caseSensitive =
        host -> {
          if (host.equals("orders-0.Shop")) {
            return loopback;
          }
          rejected.add(host);
          throw new UnknownHostException(host);
        };
    HostLookup lookup = new UncachedLookup(caseSensitive, null, hosts(), () -> nowNanos);

    for (int second = -200; second < 200; second++) {
      nowNanos = TimeUnit.SECONDS.toNanos(second);
      assertThat(lookup.addressesOf("orders-0.Shop")).isEqualTo(loopback);
    }

    assertThat(rejected).hasSize(127).allMatch("orders-0.shop"::equalsIgnoreCase);
  }

  @Test
  void shouldFollowChangesOfTheJdksHostsFile(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("hosts");
    HostLookup lookup = new UncachedLookup(host -> loopback, file, hosts(), () -> nowNanos);
    assertThat(lookup.addressesOf("orders")).isEqualTo(loopback);

    Files.writeString(file, "127.0.0.2 old # orders\n\n127.0.0.3\tpod orders\n");

    assertThat(lookup.addressesOf("orders"))
        .extracting(InetAddress::getHostAddress)
        .containsExactly("127.0.0.3");
  }

  @ParameterizedTest
  @CsvSource({"n1, 16000", "db, 8000", "raft-0, 2000", "orders, 500", "orders.shop, 500"})
  void shouldSpreadFreshLookupsOverTheLifetimeOfTheCache(String name, long maxAgeMillis)
      throws Exception {
    Map<String, Long> cachedNanos = new HashMap<>();
    HostLookup cache =
        host -> {
          cachedNanos.values().removeIf(since -> nowNanos - since > TimeUnit.SECONDS.toNanos(30));
          long ageNanos = nowNanos - cachedNanos.computeIfAbsent(host, same -> nowNanos);
          assertThat(TimeUnit.NANOSECONDS.toMillis(ageNanos)).isLessThan(maxAgeMillis);
          return loopback;
        };
    HostLookup lookup = new UncachedLookup(cache, null, hosts(), () -> nowNanos);

    for (int i = 0; i < 2_000; i++) {
      nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
      assertThat(lookup.addressesOf(name)).isEqualTo(loopback);
    }
  }
}
