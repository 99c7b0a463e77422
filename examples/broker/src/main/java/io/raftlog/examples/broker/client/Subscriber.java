package io.raftlog.examples.broker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Message;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.Settled;
import io.raftlog.examples.broker.proto.Start;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.Topic;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Base64;
import java.util.function.Consumer;

/**
 * Prints each message of a topic at least once. Processes that use the same subscription form a
 * consumer group.
 */
public final class Subscriber {
  private static final int WAIT_SECONDS = 10;

  private Subscriber() {}

  /** Runs the subscriber. The arguments are the nodes' URLs, the topic and the subscription. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    boolean createTopic = arguments.length == 4 && arguments[3].equals("--create-topic");
    if (arguments.length != 3 && !createTopic) {
      System.err.println("usage: Subscriber URL[,URL...] TOPIC SUBSCRIPTION [--create-topic]");
      System.exit(2);
    }
    PrintStream out = new PrintStream(System.out, true, UTF_8);
    Nodes nodes = new Nodes(arguments[0]);
    if (createTopic) {
      nodes.createIfAbsent("CreateTopic", Topic.newBuilder().setTopic(arguments[1]));
    }
    consume(
        nodes,
        arguments[1],
        arguments[2],
        message -> out.println("#" + message.getOffset() + " " + body(message)));
  }

  static String body(Message message) {
    return message.hasData()
        ? "base64:" + Base64.getEncoder().encodeToString(message.getData().toByteArray())
        : message.getText();
  }

  static void consume(Nodes nodes, String topic, String name, Consumer<Message> handler)
      throws IOException, InterruptedException {
    Subscription.Builder wanted = Subscription.newBuilder().setTopic(topic).setSubscription(name);
    nodes.createIfAbsent("Subscribe", wanted.setStart(Start.EARLIEST));
    PullRequest.Builder pull =
        PullRequest.newBuilder().setTopic(topic).setSubscription(name).setWaitSeconds(WAIT_SECONDS);
    while (true) {
      Batch.Builder batch = nodes.call("Pull", pull, Batch.newBuilder());
      batch.getMessagesList().forEach(handler);
      if (batch.hasReceipt()) {
        // Acknowledge only after handling the batch, so that it is redelivered if this process
        // crashes.
        nodes.call("Ack", batch.getReceipt(), Settled.newBuilder());
      }
    }
  }
}
