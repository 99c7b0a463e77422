package io.raftlog.examples.shop;

import static io.raftlog.examples.web.Refusal.checkId;
import static io.raftlog.examples.web.Refusal.checkRange;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftlog.examples.web.Refusal;
import io.raftlog.examples.web.Reply;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A change to the shop. The log stores it as JSON, so the names of these records and their fields
 * are part of the stored format. The constructors validate a command before it is submitted, and
 * again when it is applied.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
sealed interface Command {

  /** Matches a valid product name, which has no control characters or unpaired surrogates. */
  Pattern NAME = Pattern.compile("[^\\p{Cc}\\p{Cs}]{1,200}");

  Reply applyTo(Shop shop, long nowMillis);

  record PutProduct(String product, String name, Long priceCents, Long stock) implements Command {
    public PutProduct {
      checkId("product", product);
      Refusal.unless(
          name != null && NAME.matcher(name).matches(),
          400,
          "name must be 1 to 200 printable characters");
      checkRange("priceCents", priceCents, 0, Shop.MAX_PRICE_CENTS);
      checkRange("stock", stock, 0, Shop.MAX_STOCK);
    }

    @Override
    public Reply applyTo(Shop shop, long nowMillis) {
      boolean isNew = shop.putProduct(product, name, priceCents, stock);
      return new Reply(isNew ? 201 : 200, shop.product(product));
    }
  }

  record PatchProduct(String product, @Nullable Long priceCents, long addStock) implements Command {
    public PatchProduct {
      checkId("product", product);
      if (priceCents != null) {
        checkRange("priceCents", priceCents, 0, Shop.MAX_PRICE_CENTS);
      }
      checkRange("addStock", addStock, -Shop.MAX_STOCK, Shop.MAX_STOCK);
    }

    @Override
    public Reply applyTo(Shop shop, long nowMillis) {
      return Reply.ok(shop.changeProduct(product, priceCents, addStock));
    }
  }

  record DeleteProduct(String product) implements Command {
    public DeleteProduct {
      checkId("product", product);
    }

    @Override
    public Reply applyTo(Shop shop, long nowMillis) {
      return Reply.ok(shop.deleteProduct(product));
    }
  }

  record OpenCart(long holdSeconds) implements Command {
    public OpenCart {
      checkRange("holdSeconds", holdSeconds, 1, Shop.MAX_HOLD_SECONDS);
    }

    @Override
    public Reply applyTo(Shop shop, long nowMillis) {
      return new Reply(201, shop.openCart(nowMillis + holdSeconds * 1000));
    }
  }

  record Reserve(String cart, String product, Long quantity) implements Command {
    public Reserve {
      checkId("cart", cart);
      checkId("product", product);
      checkRange("quantity", quantity, 0, Shop.MAX_QUANTITY);
    }

    @Override
    public Reply applyTo(Shop shop, long nowMillis) {
      return Reply.ok(shop.reserve(cart, product, quantity));
    }
  }

  record DeleteCart(String cart) implements Command {
    public DeleteCart {
      checkId("cart", cart);
    }

    @Override
    public Reply applyTo(Shop shop, long nowMillis) {
      return Reply.ok(shop.deleteCart(cart));
    }
  }

  record PlaceOrder(String cart) implements Command {
    public PlaceOrder {
      checkId("cart", cart);
    }

    @Override
    public Reply applyTo(Shop shop, long nowMillis) {
      return new Reply(201, shop.placeOrder(cart, nowMillis));
    }
  }

  record DeleteOrder(String order) implements Command {
    public DeleteOrder {
      checkId("order", order);
    }

    @Override
    public Reply applyTo(Shop shop, long nowMillis) {
      return Reply.ok(shop.deleteOrder(order));
    }
  }
}
