package io.raftlog.trials.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.raftlog.examples.broker.Json;
import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Empty;
import io.raftlog.examples.broker.proto.Message;
import io.raftlog.examples.broker.proto.PublishRequest;
import io.raftlog.examples.broker.proto.Published;
import io.raftlog.examples.broker.proto.TopicName;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.trials.Options;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the broker in five processes. The example's README describes the modes and their options.
 * Owned by the main thread.
 */
public final class BrokerTrial {
  private static final int NODES = 5;
  private static final int MESSAGES_PER_STEP = 50;
  private static final int BROWSER_MINUTES = 10;

  private final Console console;
  private final ProcessCluster cluster;
  private final BrokerClient client;
  private final Traffic traffic;
  private final HttpServer receiver;

  private BrokerTrial(Console console) throws IOException {
    this.console = console;
    cluster = new ProcessCluster("broker", BrokerProcess.class, NODES, console);
    client = new BrokerClient(cluster.nodes());
    traffic = new Traffic(cluster, client);
    receiver =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
    receivePushes(receiver, "/", traffic.pushed::add);
    receiver.start();
  }

  /**
   * Registers an HTTP endpoint at {@code path} that passes each pushed batch to the handler, and
   * then acknowledges it.
   */
  static void receivePushes(HttpServer receiver, String path, Consumer<List<Message>> handler) {
    receiver.createContext(
        path,
        exchange -> {
          try (exchange) {
            String json = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            handler.accept(Json.parse(json, Batch.newBuilder()).getMessagesList());
            exchange.sendResponseHeaders(204, -1);
          }
        });
  }

  /** Runs the mode that the system properties choose. The root POM has their defaults. */
  public static void main(String[] arguments) throws IOException {
    BrokerTrial trial = new BrokerTrial(Console.standard());
    System.exit(trial.cluster.verify(() -> trial.run(option("mode"))) ? 0 : 1);
  }

  private static String option(String name) {
    return System.getProperty(name, "");
  }

  private void run(String mode) throws IOException, InterruptedException {
    switch (mode) {
      case "kill" -> kill(Options.number("rounds", option("rounds"), 1_000));
      case "tour" -> tour();
      case "load" -> load(new LoadRamp(option("stages"), option("thresholds")));
      case "browser" -> browse();
      case "serve" -> serve();
      default ->
          throw new TrialException(
              "mode must be kill, tour, load, browser or serve, but is " + mode);
    }
  }

  /**
   * Starts the nodes. The HTTP ports are chosen in advance, because each node gives the web page
   * the URLs of all nodes.
   */
  private void open() throws IOException, InterruptedException {
    Map<String, String> addresses;
    do {
      addresses = FreePorts.addressesFor(List.copyOf(cluster.addresses().keySet()));
    } while (!Collections.disjoint(addresses.values(), cluster.addresses().values()));
    List<String> urls = new ArrayList<>(List.of(BrokerProcess.RECEIVER + "=" + pushUrl()));
    addresses.forEach((id, address) -> urls.add(id + "=http://" + address));
    Files.write(cluster.directory().resolve(BrokerProcess.URLS), urls);
    cluster.open();
    console.say("the page is at %s, and at every other node", client.anyUrl());
  }

  private String pushUrl() {
    return "http://127.0.0.1:" + receiver.getAddress().getPort();
  }

  private void openWithTraffic() throws IOException, InterruptedException {
    open();
    traffic.start(pushUrl());
    console.say("publishing on random nodes; reading by SSE, WebSocket, push and a consumer group");
    traffic.awaitMore(MESSAGES_PER_STEP);
  }

  private void kill(int rounds) throws IOException, InterruptedException {
    openWithTraffic();
    for (int round = 1; round <= rounds; round++) {
      List<ChildProcess> victims = new ArrayList<>(cluster.nodes());
      Collections.shuffle(victims);
      List<String> leaders = List.of(cluster.leader().nodeId(), traffic.status().getLeader());
      if (round % 2 == 1) {
        victims.sort(Comparator.comparing(node -> !leaders.contains(node.nodeId())));
      }
      victims.subList(0, 2).forEach(cluster::kill);
      console.say(
          "round %d: kill -9 of %s and %s; %s led the catalog, %s the topic",
          round, victims.get(0).nodeId(), victims.get(1).nodeId(), leaders.get(0), leaders.get(1));
      useNewTopic();
      traffic.awaitMore(MESSAGES_PER_STEP);
      console.say(
          "%s leads; a new topic works, and all subscribers go on; restarting both",
          cluster.leader().nodeId());
      cluster.startMissing();
    }
    check();
    console.say("-Dmode=serve keeps the nodes and their page running");
  }

  /**
   * Deletes and recreates a topic while two nodes are down. Those nodes learn of the new topic when
   * they restart.
   */
  private void useNewTopic() throws InterruptedException {
    String topic = "spare";
    client.call("DeleteTopic", TopicName.newBuilder().setTopic(topic), Empty.newBuilder());
    client.createTopic(topic);
    PublishRequest.Builder first =
        PublishRequest.newBuilder().setTopic(topic).setProducer("trial-" + System.nanoTime());
    first.addMessagesBuilder().setText("first");
    TrialException.unless(
        client.call("Publish", first, Published.newBuilder()).getOffset() == 0,
        "a new topic has old messages");
  }

  private void check() throws InterruptedException {
    traffic.finishAndCheck(console);
    traffic.abort();
    cluster.checkStates();
  }

  private void tour() throws IOException, InterruptedException {
    open();
    new Tour(cluster, console, receiver).run();
  }

  private void load(LoadRamp ramp) throws IOException, InterruptedException {
    open();
    ramp.run(client, console);
  }

  private void browse() throws IOException, InterruptedException {
    openWithTraffic();
    List<String> command = new ArrayList<>(List.of("node", "browser/page.test.mjs"));
    cluster
        .nodes()
        .forEach(
            node -> command.add(node.nodeId() + "," + BrokerClient.url(node) + "," + node.pid()));
    File module = new File(option("data")).getAbsoluteFile().getParentFile();
    Process browser = new ProcessBuilder(command).directory(module).inheritIO().start();
    try {
      TrialException.unless(
          browser.waitFor(BROWSER_MINUTES, TimeUnit.MINUTES) && browser.exitValue() == 0,
          "the browser test failed");
    } finally {
      browser.destroy();
    }
    restartAndCheck();
  }

  private void serve() throws IOException, InterruptedException {
    openWithTraffic();
    cluster
        .nodes()
        .forEach(
            node ->
                console.say(
                    "kill -9 %d ends %s at %s", node.pid(), node.nodeId(), BrokerClient.url(node)));
    console.say("%s leads; kill any two and watch the page", cluster.leader().nodeId());
    console.say("Enter checks all messages and ends the nodes");
    int unused = System.in.read();
    restartAndCheck();
  }

  private void restartAndCheck() throws InterruptedException {
    cluster.nodes().stream().filter(node -> !node.isAlive()).forEach(cluster::kill);
    cluster.startMissing();
    check();
  }
}
