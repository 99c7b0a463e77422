package io.raftlog.examples.broker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.examples.broker.proto.PublishRequest;
import io.raftlog.examples.broker.proto.Published;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.UUID;

/** Publishes each line of its input once, also while nodes fail. The topic must exist. */
public final class Publisher {
  private Publisher() {}

  /** Takes the nodes' URLs and the topic. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length != 2) {
      System.err.println("usage: Publisher URL[,URL...] TOPIC");
      System.exit(2);
    }
    publish(
        new Nodes(arguments[0]),
        arguments[1],
        new BufferedReader(new InputStreamReader(System.in, UTF_8)));
  }

  static void publish(Nodes nodes, String topic, BufferedReader lines)
      throws IOException, InterruptedException {
    // By the producer and the sequence, the broker recognises a request that is repeated.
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
