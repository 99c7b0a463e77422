package io.raftlog.examples.shop;

import io.raftlog.examples.web.Refusal;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The shop's business logic, which is independent of raftlog. Owned by the state machine's thread.
 *
 * <p>Each method validates before it modifies anything, so a {@link Refusal} leaves the state
 * unchanged. Values are immutable, so queries may return them. Maps are sorted, so all nodes
 * iterate in the same order.
 */
final class Shop {
  // These three limits cap an order's total at 10^15 cents, which both a long and a JavaScript
  // number represent exactly.
  static final long MAX_PRICE_CENTS = 1_000_000_000;
  static final long MAX_QUANTITY = 10_000;
  static final int MAX_ITEMS = 100;

  static final long MAX_STOCK = 1_000_000_000;
  static final long MAX_HOLD_SECONDS = 86_400;

  /**
   * The maximum number of products, of carts and of orders. The limit bounds the in-memory state.
   */
  static final int MAX_ENTRIES = 100_000;

  static final int PAGE_SIZE = 100;

  /** A product and its inventory. Each unit is in stock, reserved by a cart, or sold. */
  record Product(String id, String name, long priceCents, long stock, long reserved, long sold) {}

  record Cart(String id, long expiresAt, SortedMap<String, Long> items) {}

  record Order(String id, long placedAt, SortedMap<String, Long> items, long totalCents) {}

  /** The content of a snapshot. */
  record Contents(
      long lastId,
      Collection<Product> products,
      Collection<Cart> carts,
      Collection<Order> orders) {}

  private final NavigableMap<String, Product> products = new TreeMap<>();
  private final NavigableMap<String, Cart> carts = new TreeMap<>();
  private final NavigableMap<String, Order> orders = new TreeMap<>();

  /** The carts in order of expiry. This index is rebuilt from the carts, so snapshots omit it. */
  private final NavigableSet<Cart> byExpiry =
      new TreeSet<>(Comparator.comparingLong(Cart::expiresAt).thenComparing(Cart::id));

  private long lastId;

  /** Creates or updates a product, and returns whether it is new. */
  boolean putProduct(String id, String name, long priceCents, long stock) {
    Product old = products.get(id);
    long reserved = old == null ? 0 : old.reserved();
    long sold = old == null ? 0 : old.sold();
    Refusal.unless(old != null || products.size() < MAX_ENTRIES, 409, "too many products");
    Refusal.unless(stock >= 0, 409, "the stock would be below zero");
    Refusal.unless(stock + reserved <= MAX_STOCK, 409, "the stock would be over " + MAX_STOCK);
    products.put(id, new Product(id, name, priceCents, stock, reserved, sold));
    return old == null;
  }

  Product changeProduct(String id, @Nullable Long priceCents, long addStock) {
    Product old = product(id);
    long price = priceCents == null ? old.priceCents() : priceCents;
    putProduct(id, old.name(), price, old.stock() + addStock);
    return product(id);
  }

  Product deleteProduct(String id) {
    Product product = product(id);
    Refusal.unless(product.reserved() == 0, 409, id + " is in a cart");
    products.remove(id);
    return product;
  }

  Cart openCart(long expiresAt) {
    Refusal.unless(carts.size() < MAX_ENTRIES, 409, "too many carts");
    return store(new Cart("c" + ++lastId, expiresAt, new TreeMap<>()));
  }

  /** Sets the quantity of a product in a cart. A quantity of 0 removes the product. */
  Cart reserve(String cartId, String productId, long quantity) {
    Cart cart = cart(cartId);
    long stock = product(productId).stock();
    long more = quantity - cart.items().getOrDefault(productId, 0L);
    Refusal.unless(more <= stock, 409, "only " + stock + " of " + productId + " in stock");
    SortedMap<String, Long> items = new TreeMap<>(cart.items());
    items.put(productId, quantity);
    items.remove(productId, 0L);
    Refusal.unless(items.size() <= MAX_ITEMS, 409, "the cart is full");
    takeFromStock(productId, more, 0);
    return store(new Cart(cartId, cart.expiresAt(), items));
  }

  private Cart store(Cart cart) {
    carts.put(cart.id(), cart);
    byExpiry.remove(cart);
    byExpiry.add(cart);
    return cart;
  }

  private void takeFromStock(String id, long reserved, long sold) {
    Product old = product(id);
    long stock = old.stock() - reserved - sold;
    products.put(
        id,
        new Product(
            id, old.name(), old.priceCents(), stock, old.reserved() + reserved, old.sold() + sold));
  }

  /** Deletes a cart, and puts its items back in stock. */
  Cart deleteCart(String id) {
    Cart cart = cart(id);
    cart.items().forEach((product, quantity) -> takeFromStock(product, -quantity, 0));
    carts.remove(id);
    byExpiry.remove(cart);
    return cart;
  }

  Optional<Long> nextExpiry() {
    return byExpiry.isEmpty() ? Optional.empty() : Optional.of(byExpiry.first().expiresAt());
  }

  void expireCarts(long nowMillis) {
    while (!byExpiry.isEmpty() && byExpiry.first().expiresAt() <= nowMillis) {
      deleteCart(byExpiry.first().id());
    }
  }

  /** Turns a cart into an order at the current prices. */
  Order placeOrder(String cartId, long nowMillis) {
    Refusal.unless(!cart(cartId).items().isEmpty(), 409, "the cart is empty");
    Refusal.unless(orders.size() < MAX_ENTRIES, 409, "too many orders");
    Cart cart = deleteCart(cartId);
    long totalCents = 0;
    for (Map.Entry<String, Long> item : cart.items().entrySet()) {
      takeFromStock(item.getKey(), 0, item.getValue());
      totalCents += product(item.getKey()).priceCents() * item.getValue();
    }
    Order order = new Order("o" + ++lastId, nowMillis, cart.items(), totalCents);
    orders.put(order.id(), order);
    return order;
  }

  /** Removes an order that was shipped. Its items still count as sold. */
  Order deleteOrder(String id) {
    Order order = order(id);
    orders.remove(id);
    return order;
  }

  Product product(String id) {
    return find(products, "product", id);
  }

  Cart cart(String id) {
    return find(carts, "cart", id);
  }

  Order order(String id) {
    return find(orders, "order", id);
  }

  private static <T> T find(Map<String, T> values, String kind, String id) {
    T value = values.get(id);
    if (value == null) {
      throw new Refusal(404, "no " + kind + " " + id);
    }
    return value;
  }

  List<Product> productsAfter(String id) {
    return page(products, id);
  }

  List<Cart> cartsAfter(String id) {
    return page(carts, id);
  }

  List<Order> ordersAfter(String id) {
    return page(orders, id);
  }

  private static <T> List<T> page(NavigableMap<String, T> values, String afterId) {
    return values.tailMap(afterId, false).keySet().stream()
        .limit(PAGE_SIZE)
        .map(values::get)
        .toList();
  }

  Contents contents() {
    return new Contents(lastId, products.values(), carts.values(), orders.values());
  }

  void restore(Contents contents) {
    lastId = contents.lastId();
    contents.products().forEach(product -> products.put(product.id(), product));
    contents.carts().forEach(this::store);
    contents.orders().forEach(order -> orders.put(order.id(), order));
  }
}
