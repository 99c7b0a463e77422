package io.raftlog.trials.shop;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.trials.service.ServiceClient;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs the shop in five processes under load, and kills the leader. The killed node is restarted
 * only after the others have trimmed the records that it missed, so it must load a snapshot. At the
 * end, the shop's state must match the responses that the buyers received. Owned by the main
 * thread.
 */
public final class ShopTrial {
  private static final int ORDERS_PER_STEP = 50;

  private final ProcessCluster cluster;
  private final ServiceClient client;
  private final Buyers buyers;
  private final Console console;

  ShopTrial(Console console) {
    this.console = console;
    cluster = new ProcessCluster("shop", ShopProcess.class, 5, console);
    client = new ServiceClient(cluster.nodes());
    buyers = new Buyers(client);
  }

  /** Runs the test. The system property {@code data} is the parent of its temporary directory. */
  public static void main(String[] arguments) {
    System.exit(new ShopTrial(Console.standard()).run() ? 0 : 1);
  }

  /** Returns whether everything was verified. */
  boolean run() {
    try {
      return cluster.verify(
          () -> {
            open();
            killAndRestartLeader();
            finish();
            checkSums();
            cluster.checkStates();
          });
    } finally {
      buyers.abort();
    }
  }

  private void open() throws InterruptedException {
    cluster.open();
    buyers.start();
    console.say("%d buyers send each request to a random node", Buyers.COUNT);
    awaitOrders();
    await("a snapshot", () -> cluster.least("snapshot") > 0 && cluster.least("start") > 0);
    console.say(
        "a snapshot is at offset %d; all nodes have trimmed their logs", cluster.least("snapshot"));
  }

  private void killAndRestartLeader() throws InterruptedException {
    ChildProcess killed = cluster.leader();
    String id = killed.nodeId();
    cluster.kill(killed);
    console.say("kill -9 of the leader %s, near offset %d", id, killed.told("end"));
    ChildProcess successor = cluster.leader();
    console.say("%s leads now", successor.nodeId());
    awaitOrders();
    long missed = successor.told("end");
    await("the next snapshot", () -> cluster.least("start") > missed);
    console.say("the logs begin at offset %d now; starting %s again", cluster.least("start"), id);
    cluster.startMissing();
    await(id + " to catch up", () -> cluster.least("start") > missed);
    console.say("%s is ready, with the snapshot at offset %d", id, cluster.least("snapshot"));
    awaitOrders();
  }

  private void finish() throws InterruptedException {
    buyers.finish();
    console.say(
        "the buyers are done: %d changes; answers by node: %s",
        client.changes.get(), new TreeMap<>(client.answersByNode));
    console.say(
        "repeated with their keys: %d requests without an answer, and %d that got the same answer again",
        client.unanswered.get(), client.repeated.get());
    console.say("refused as out of stock: %d reservations", buyers.soldOut.get());
    long beganNanos = System.nanoTime();
    while (!client.list("/carts").isEmpty()) {
      TrialException.unless(
          System.nanoTime() - beganNanos < ProcessCluster.LIMIT.toNanos(),
          "a cart has not expired");
      TimeUnit.MILLISECONDS.sleep(100);
    }
    console.say("all %d abandoned carts have expired", buyers.abandoned.get());
  }

  private void checkSums() throws InterruptedException {
    TrialException.unless(
        client.list("/orders").equals(buyers.orders),
        "the shop's orders are not the buyers' orders");
    console.say(
        "the shop has exactly the %d orders that the buyers were told", buyers.orders.size());
    Map<String, JsonNode> products = client.list("/products");
    TrialException.unless(
        products.keySet().equals(buyers.supplied.keySet()),
        "the products are " + products.keySet());
    products.forEach(
        (id, product) -> {
          long supplied = buyers.supplied.getOrDefault(id, 0L);
          long ordered =
              buyers.orders.values().stream()
                  .mapToLong(order -> order.path("items").path(id).asLong())
                  .sum();
          long stock = product.path("stock").asLong();
          TrialException.unless(
              stock >= 0
                  && supplied == ordered + stock
                  && product.path("sold").asLong() == ordered
                  && product.path("reserved").asLong() == 0,
              supplied + " were supplied and " + ordered + " ordered of " + product);
          console.say(
              "%-4s %6d supplied = %5d ordered + %6d in stock", id, supplied, ordered, stock);
        });
  }

  private void awaitOrders() throws InterruptedException {
    int goal = buyers.orders.size() + ORDERS_PER_STEP;
    await("more orders", () -> buyers.orders.size() >= goal);
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    console.during(
        () -> "  " + buyers.orders.size() + " orders; waiting for " + what,
        () -> {
          cluster.await(
              what,
              () -> {
                buyers.mustSucceed();
                return condition.getAsBoolean();
              });
          return true;
        });
  }
}
