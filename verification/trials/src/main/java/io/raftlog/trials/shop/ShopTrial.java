package io.raftlog.trials.shop;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftlog.trials.ChildProcess;
import io.raftlog.trials.Console;
import io.raftlog.trials.FreePorts;
import io.raftlog.trials.Scratch;
import io.raftlog.trials.TrialException;
import io.raftlog.trials.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs the shop in five processes under load, and kills the leader. The leader returns when the
 * others have trimmed the records that it missed, so it needs a snapshot. At the end the shop must
 * agree with the buyers' answers. Owned by the main thread.
 */
public final class ShopTrial {
  /** For each step; generous, because the machine may be busy. */
  static final Duration LIMIT = Duration.ofMinutes(3);

  private static final List<String> NODE_IDS = List.of("n1", "n2", "n3", "n4", "n5");
  private static final int ORDERS_PER_STEP = 50;

  private final Path directory = Scratch.create("shop-");
  private final Map<String, String> addresses = FreePorts.addressesFor(NODE_IDS);
  private final Map<String, ChildProcess> nodes = new ConcurrentSkipListMap<>();
  private final ShopClient client = new ShopClient(nodes.values());
  private final Buyers buyers = new Buyers(client);
  private final Console console;

  ShopTrial(Console console) {
    this.console = console;
  }

  /** Runs the trial. The system property {@code data} is the parent of its temporary directory. */
  public static void main(String[] arguments) {
    System.exit(new ShopTrial(Console.standard()).run() ? 0 : 1);
  }

  /** Returns whether everything was verified. */
  boolean run() {
    try {
      open();
      killAndRestartLeader();
      finish();
      checkSums();
      checkStates();
    } catch (RuntimeException | InterruptedException e) {
      console.say("FAILED: %s", e);
      console.say("NOT VERIFIED; what the processes stored and logged is kept in %s", directory);
      return false;
    } finally {
      buyers.abort();
      nodes.values().forEach(ChildProcess::kill);
    }
    Scratch.delete(directory);
    console.say("verified; removed %s", directory);
    return true;
  }

  private void open() throws InterruptedException {
    console.say("starting five shops, each in a process of its own");
    NODE_IDS.forEach(this::start);
    await("all nodes to be ready", () -> least("ready") == 1);
    nodes.forEach(
        (id, node) -> console.say("%s serves http://127.0.0.1:%d", id, node.told("port")));
    buyers.start();
    console.say("%d buyers send each request to a random node", Buyers.COUNT);
    awaitOrders();
    await("a snapshot", () -> least("snapshot") > 0 && least("start") > 0);
    console.say("a snapshot is at offset %d; all nodes have trimmed their logs", least("snapshot"));
  }

  private ChildProcess start(String id) {
    ChildProcess node =
        ChildProcess.start(
            ShopProcess.class, System.getProperty("java.class.path"), id, directory, addresses);
    nodes.put(id, node);
    return node;
  }

  private void killAndRestartLeader() throws InterruptedException {
    ChildProcess killed = leader();
    String id = killed.nodeId();
    killed.kill();
    nodes.remove(id);
    console.say("kill -9 of the leader %s, near offset %d", id, killed.told("end"));
    ChildProcess successor = leader();
    console.say("%s leads now", successor.nodeId());
    awaitOrders();
    long missed = successor.told("end");
    await("the next snapshot", () -> least("start") > missed);
    console.say("the logs begin at offset %d now; starting %s again", least("start"), id);
    ChildProcess restarted = start(id);
    await(
        id + " to catch up",
        () -> restarted.told("ready") == 1 && restarted.told("start") > missed);
    console.say("%s is ready, with the snapshot at offset %d", id, restarted.told("snapshot"));
    awaitOrders();
  }

  private ChildProcess leader() throws InterruptedException {
    return Waiting.forValue(
        "a leader",
        LIMIT,
        () ->
            nodes.values().stream()
                .filter(node -> node.told("leads") > 0)
                .max(Comparator.comparingLong(node -> node.told("leads"))));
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
      check(System.nanoTime() - beganNanos < LIMIT.toNanos(), "a cart has not expired");
      TimeUnit.MILLISECONDS.sleep(100);
    }
    console.say("all %d abandoned carts have expired", buyers.abandoned.get());
  }

  private void checkSums() throws InterruptedException {
    check(
        client.list("/orders").equals(buyers.orders),
        "the shop's orders are not the buyers' orders");
    console.say(
        "the shop has exactly the %d orders that the buyers were told", buyers.orders.size());
    Map<String, JsonNode> products = client.list("/products");
    check(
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
          check(
              stock >= 0
                  && supplied == ordered + stock
                  && product.path("sold").asLong() == ordered
                  && product.path("reserved").asLong() == 0,
              supplied + " were supplied and " + ordered + " ordered of " + product);
          console.say(
              "%-4s %6d supplied = %5d ordered + %6d in stock", id, supplied, ordered, stock);
        });
  }

  private void checkStates() throws InterruptedException {
    nodes.values().forEach(node -> node.command("checksum"));
    await("the checksums", () -> least("checksum") >= 0);
    List<Long> checksums = nodes.values().stream().map(node -> node.told("checksum")).toList();
    check(Set.copyOf(checksums).size() == 1, "the states differ, with checksums " + checksums);
    console.say(
        "all %d nodes have the same state, with checksum %08x", checksums.size(), checksums.get(0));
  }

  private long least(String name) {
    return nodes.values().stream().mapToLong(node -> node.told(name)).min().orElseThrow();
  }

  private void awaitOrders() throws InterruptedException {
    int goal = buyers.orders.size() + ORDERS_PER_STEP;
    await("more orders", () -> buyers.orders.size() >= goal);
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    console.during(
        () -> "  " + buyers.orders.size() + " orders; waiting for " + what,
        () -> {
          Waiting.until(
              what,
              LIMIT,
              () -> {
                checkHealth();
                return condition.getAsBoolean();
              });
          return true;
        });
  }

  private void checkHealth() {
    buyers.mustSucceed();
    for (ChildProcess node : nodes.values()) {
      node.mustLive();
      check(node.told("faulty") < 0, "the machine of " + node.nodeId() + " has stopped or differs");
    }
  }

  private static void check(boolean condition, String failure) {
    if (!condition) {
      throw new TrialException(failure);
    }
  }
}
