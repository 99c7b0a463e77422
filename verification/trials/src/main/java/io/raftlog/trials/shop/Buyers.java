package io.raftlog.trials.shop;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import io.raftlog.trials.service.ServiceClient;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Simulates buyers, each on its own thread, and records the responses that they receive.
 * Thread-safe.
 */
final class Buyers {
  static final int COUNT = 10;

  /** The lamps sell out, so buyers compete for the last one. */
  private static final String SCARCE = "lamp";

  private static final List<String> PRODUCTS = List.of("cup", SCARCE, "pot", "tea");

  final Map<String, Long> supplied = new ConcurrentHashMap<>();
  final Map<String, JsonNode> orders = new ConcurrentHashMap<>();
  final AtomicLong soldOut = new AtomicLong();
  final AtomicLong abandoned = new AtomicLong();

  private final ServiceClient client;
  private final ExecutorService threads = Executors.newFixedThreadPool(COUNT);
  private volatile @Nullable Exception failure;

  Buyers(ServiceClient client) {
    this.client = client;
  }

  void start() throws InterruptedException {
    for (String product : PRODUCTS) {
      long stock = product.equals(SCARCE) ? 25 : 10_000;
      client
          .change(
              "PUT",
              "/products/" + product,
              Map.of("name", product, "priceCents", 450, "stock", stock))
          .expect(201);
      supplied.put(product, stock);
    }
    for (int i = 0; i < COUNT; i++) {
      Random random = new Random(i);
      threads.execute(() -> run(random));
    }
  }

  private void run(Random random) {
    try {
      while (!threads.isShutdown()) {
        visit(random);
      }
    } catch (RuntimeException | InterruptedException e) {
      failure = e;
    }
  }

  private void visit(Random random) throws InterruptedException {
    String product = PRODUCTS.get(random.nextInt(PRODUCTS.size()));
    if (!product.equals(SCARCE) && random.nextInt(4) == 0) {
      client.change("PATCH", "/products/" + product, Map.of("addStock", 10)).expect(200);
      supplied.merge(product, 10L, Long::sum);
    }
    boolean abandons = random.nextInt(8) == 0;
    String cart =
        client
            .change("POST", "/carts", Map.of("holdSeconds", abandons ? 1 : 3600))
            .expect(201)
            .path("id")
            .asText();
    ServiceClient.Response reserved =
        client.change(
            "PUT",
            "/carts/" + cart + "/items/" + product,
            Map.of("quantity", 1 + random.nextInt(3)));
    if (abandons) {
      abandoned.incrementAndGet();
    } else if (reserved.status() == 409) {
      soldOut.incrementAndGet();
      client.change("DELETE", "/carts/" + cart, Map.of()).expect(200);
    } else {
      reserved.expect(200);
      JsonNode order = client.change("POST", "/orders", Map.of("cart", cart)).expect(201);
      if (orders.put(order.path("id").asText(), order) != null) {
        throw new TrialException("two buyers got the order " + order);
      }
    }
  }

  void mustSucceed() {
    Exception cause = failure;
    if (cause != null) {
      throw new TrialException("a buyer failed: " + cause.getMessage(), cause);
    }
  }

  /** Lets each buyer finish its current visit. */
  void finish() throws InterruptedException {
    threads.shutdown();
    Waiting.until("the buyers to finish", ProcessCluster.LIMIT, threads::isTerminated);
    mustSucceed();
  }

  void abort() {
    threads.shutdownNow();
  }
}
