package io.raftlog.examples.broker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.examples.broker.proto.PublishRequest;
import io.raftlog.examples.broker.proto.Published;
import io.raftlog.examples.broker.proto.Topic;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.UUID;

/** Publishes each line of standard input exactly once, even if broker nodes fail. */
public final class Publisher {
  private Publisher() {}

  /** Runs the publisher. The arguments are the nodes' URLs and the topic. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    boolean createTopic = arguments.length == 3 && arguments[2].equals("--create-topic");
    if (arguments.length != 2 && !createTopic) {
      System.err.println("usage: Publisher URL[,URL...] TOPIC [--create-topic]");
      System.exit(2);
    }
    Nodes nodes = new Nodes(arguments[0]);
    if (createTopic) {
      nodes.createIfAbsent("CreateTopic", Topic.newBuilder().setTopic(arguments[1]));
    }
    publish(nodes, arguments[1], new BufferedReader(new InputStreamReader(System.in, UTF_8)));
  }

  static void publish(Nodes nodes, String topic, BufferedReader lines)
      throws IOException, InterruptedException {
    // The broker uses the producer id and sequence number to deduplicate retried requests.
    String producer = UUID.randomUUID().toString();
    long sequence = 0;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      PublishRequest.Builder request =
          PublishRequest.newBuilder().setTopic(topic).setProducer(producer).setSequence(sequence++);
      request.addMessagesBuilder().setText(line);
      long offset = nodes.call("Publish", request, Published.newBuilder()).getOffset();
      System.out.println("published #" + offset);
    }
  }
}
