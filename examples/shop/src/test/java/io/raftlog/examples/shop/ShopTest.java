package io.raftlog.examples.shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.examples.web.Json;
import io.raftlog.examples.web.Refusal;
import io.raftlog.examples.web.Reply;
import io.raftlog.memory.StateMachineCheck;
import io.raftlog.memory.TypedCheck;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ShopTest {
  private final Shop shop = new Shop();

  @BeforeEach
  void reserveThreeOfFive() {
    shop.putProduct("tea", "Tea", 450, 5);
    shop.reserve(shop.openCart(1000).id(), "tea", 3);
  }

  @Test
  void shouldSellWhatWasReserved() {
    assertThat(shop.placeOrder("c1", 0).totalCents()).isEqualTo(1350);
    assertTea(2, 0, 3);
    assertThat(shop.nextExpiry()).isEmpty();
  }

  @Test
  void shouldChangeNothingWhenACommandIsRejected() {
    shop.openCart(1000);
    byte[] before = Json.bytes(shop.contents());
    assertRejected(() -> shop.reserve("c2", "tea", 3), "only 2");
    assertRejected(() -> shop.changeProduct("tea", 1L, -3), "below zero");
    assertRejected(() -> shop.putProduct("tea", "Tea", 1, Shop.MAX_STOCK), "over");
    assertRejected(() -> shop.deleteProduct("tea"), "in a cart");
    assertRejected(() -> shop.placeOrder("c2", 0), "empty");
    assertThat(Json.bytes(shop.contents())).isEqualTo(before);
  }

  @Test
  void shouldReturnTheItemsOfAnExpiredCart() {
    shop.expireCarts(999);
    assertTea(2, 3, 0);
    shop.expireCarts(1000);
    assertTea(5, 0, 0);
  }

  @Test
  void shouldSumTheLargestCartExactly() {
    shop.reserve("c1", "tea", 0);
    for (int i = 0; i < Shop.MAX_ITEMS; i++) {
      shop.putProduct("p" + i, "P", Shop.MAX_PRICE_CENTS, Shop.MAX_STOCK);
      shop.reserve("c1", "p" + i, Shop.MAX_QUANTITY);
    }
    assertRejected(() -> shop.reserve("c1", "tea", 1), "full");
    assertThat(shop.placeOrder("c1", 0).totalCents()).isEqualTo(1_000_000_000_000_000L);
    assertThat(shop.productsAfter("")).hasSize(Shop.PAGE_SIZE);
    assertThat(shop.productsAfter("p99")).containsExactly(shop.product("tea"));
  }

  @Test
  @Tag("long")
  @Tag("full")
  void shouldBoundProductsCartsAndOrders() {
    shop.changeProduct("tea", null, Shop.MAX_ENTRIES);
    for (int i = 0; i < Shop.MAX_ENTRIES; i++) {
      shop.placeOrder(shop.reserve(shop.openCart(1).id(), "tea", 1).id(), 0);
    }
    for (int i = 1; i < Shop.MAX_ENTRIES; i++) {
      shop.putProduct("p" + i, "P", 1, 1);
      shop.openCart(1);
    }
    assertRejected(() -> shop.putProduct("more", "P", 1, 1), "too many products");
    assertRejected(() -> shop.openCart(1), "too many carts");
    assertRejected(() -> shop.placeOrder("c1", 0), "too many orders");
  }

  @Test
  void shouldBeDeterministic() {
    TypedCheck<Command, Reply> check = StateMachineCheck.ofTyped(ShopMachine::new);
    List.of(
            new Command.PutProduct("tea", "İyi çay 🍵", 450L, 5L),
            new Command.PutProduct("cup", "Cup", 900L, 5L),
            new Command.OpenCart(60),
            new Command.OpenCart(60),
            new Command.OpenCart(120),
            new Command.Reserve("c1", "tea", 2L),
            new Command.Reserve("c1", "cup", 1L),
            new Command.Reserve("c2", "tea", 4L),
            new Command.Reserve("c2", "tea", 3L),
            new Command.PatchProduct("cup", 800L, 1),
            new Command.PlaceOrder("c1"))
        .forEach(check::command);
    check.pass(Duration.ofSeconds(60));
    List.of(
            new Command.PlaceOrder("c2"),
            new Command.DeleteCart("c3"),
            new Command.DeleteOrder("o4"),
            new Command.DeleteProduct("tea"))
        .forEach(check::command);

    assertThat(check.run())
        .map(Reply::status)
        .containsExactly(201, 201, 201, 201, 201, 200, 200, 409, 200, 200, 201, 404, 200, 200, 200);
  }

  @Test
  void shouldKeepTheStoredFormatOfCommandsAndResults() {
    byte[] stored = "{\"type\":\"OpenCart\",\"holdSeconds\":60}".getBytes(UTF_8);

    assertThat(Json.bytes(new Command.OpenCart(60))).isEqualTo(stored);
    assertThat(StateMachineCheck.of(ShopMachine::new).command(stored).run().get(0))
        .asString(UTF_8)
        .isEqualTo(
            "{\"status\":201,\"body\":{\"id\":\"c1\",\"expiresAt\":1893456060000,\"items\":{}}}");
  }

  @Test
  void shouldStopAtRecordsThatAreNotValidCommands() {
    for (String text :
        List.of(
            "",
            "null",
            "[]",
            "{}",
            "{'type':'X'}",
            "\0\0\0{ÿÿ",
            "{'type':'OpenCart','holdSeconds':1,'\\ud800':1}")) {
      assertStopsAt(text.replace('\'', '"').getBytes(UTF_8));
    }
    for (Class<?> type : Command.class.getPermittedSubclasses()) {
      assertStopsAt(Json.bytes(Map.of("type", type.getSimpleName())));
    }
  }

  private static void assertStopsAt(byte[] record) {
    assertThatThrownBy(StateMachineCheck.of(ShopMachine::new).command(record)::run)
        .hasMessageContaining("cannot decode the command");
  }

  private void assertTea(long stock, long reserved, long sold) {
    assertThat(shop.product("tea"))
        .isEqualTo(new Shop.Product("tea", "Tea", 450, stock, reserved, sold));
  }

  private static void assertRejected(Runnable change, String reason) {
    assertThatThrownBy(change::run).isInstanceOf(Refusal.class).hasMessageContaining(reason);
  }
}
