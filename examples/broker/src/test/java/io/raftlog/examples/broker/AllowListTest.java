package io.raftlog.examples.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** These tests only parse URLs. No address is resolved or contacted. */
class AllowListTest {
  private final AllowList list =
      new AllowList(List.of("https://hooks.example/shop", "http://mail.example:9000"));

  @Test
  void shouldAllowListedAddressesAndPathsBelowThem() {
    for (String url :
        List.of(
            "https://hooks.example/shop",
            "https://HOOKS.example:443/shop/eu?key=a%20b",
            "http://mail.example:9000/in")) {
      assertThat(list.check(url)).hasToString(url);
    }
  }

  @Test
  void shouldRejectOtherAddresses() {
    for (String url :
        List.of(
            "http://hooks.example/shop",
            "https://hooks.example:444/shop",
            "https://hooks.example/shopping",
            "https://hooks.example?/shop",
            "https://hooks.example.other.example/shop",
            "https://hooks.example@other.example/shop",
            "https://user@hooks.example/shop",
            "https://hooks.example/shop/../admin",
            "https://hooks.example/shop/%2e%2e/admin",
            "https://hooks.example/shop\\admin",
            "https://hooks.example/shop#part",
            "https://hooks.example/shop?\r\nX: y",
            "https://hooks.example/shop/" + "x".repeat(1_000),
            "http://mail.example:90001",
            "ftp://hooks.example/shop",
            "http:opaque",
            "/shop")) {
      assertThatThrownBy(() -> list.check(url), "%s", url).isInstanceOf(Refusal.class);
    }
  }

  @Test
  void shouldRejectEverythingByDefault() {
    assertThatThrownBy(() -> new AllowList(List.of()).check("https://hooks.example/shop"))
        .hasMessageContaining("push is off");
  }
}
