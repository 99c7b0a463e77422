package io.raftlog.trials.broker;

import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Empty;
import io.raftlog.examples.broker.proto.Message;
import io.raftlog.examples.broker.proto.PublishRequest;
import io.raftlog.examples.broker.proto.Published;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.ReadRequest;
import io.raftlog.examples.broker.proto.Settled;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.SubscriptionName;
import io.raftlog.harness.ChildProcess;
import io.raftlog.harness.Console;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;

/** Follows two messages through the broker, with a line for each step. */
record Tour(ProcessCluster cluster, Console console) {
  private static final String TOPIC = "news";
  private static final String READER = "reader";
  private static final PullRequest PULL =
      PullRequest.newBuilder().setTopic(TOPIC).setSubscription(READER).build();

  void run() throws IOException, InterruptedException {
    ChildProcess leader = cluster.leader();
    List<ChildProcess> others =
        cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
    ChildProcess home = others.get(0);
    BrokerClient subscriber = new BrokerClient(List.of(home));

    subscriber.createTopic(TOPIC);
    subscriber.call(
        "Subscribe",
        Subscription.newBuilder().setTopic(TOPIC).setSubscription(READER),
        Subscription.newBuilder());
    console.say(
        "%s: created the topic %s, and subscribed to it as %s", home.nodeId(), TOPIC, READER);
    publish(leader, 0, "hello");
    Batch.Builder batch = subscriber.call("Pull", PULL, Batch.newBuilder());
    console.say("%s: received %s", home.nodeId(), expect(batch, "hello"));
    subscriber.call("Ack", batch.getReceipt(), Settled.newBuilder());
    console.say("%s: acknowledged it", home.nodeId());
    subscriber.call(
        "Unsubscribe",
        SubscriptionName.newBuilder().setTopic(TOPIC).setSubscription(READER),
        Empty.newBuilder());
    console.say("%s: unsubscribed", home.nodeId());

    cluster.kill(leader);
    console.say("%s: was the leader, and is killed with kill -9", leader.nodeId());
    console.say("%s: is the new leader", cluster.leader().nodeId());
    publish(others.get(1), 1, "hello again");
    int status =
        subscriber.http.send(subscriber.post("Pull", PULL), BodyHandlers.discarding()).statusCode();
    TrialException.unless(status == 404, "a pull after Unsubscribe got " + status);
    console.say("%s: received nothing: the subscription is gone (404)", home.nodeId());
    Batch.Builder all =
        subscriber.call("Read", ReadRequest.newBuilder().setTopic(TOPIC), Batch.newBuilder());
    console.say(
        "%s: read the topic from its start: %s",
        home.nodeId(), expect(all, "hello", "hello again"));
  }

  private void publish(ChildProcess node, long sequence, String text) throws InterruptedException {
    PublishRequest.Builder request =
        PublishRequest.newBuilder().setTopic(TOPIC).setProducer("tour").setSequence(sequence);
    request.addMessagesBuilder().setText(text);
    long offset =
        new BrokerClient(List.of(node))
            .call("Publish", request, Published.newBuilder())
            .getOffset();
    console.say("%s: published \"%s\" at offset %d", node.nodeId(), text, offset);
  }

  private static String expect(Batch.Builder batch, String... wanted) {
    List<String> texts = batch.getMessagesList().stream().map(Message::getText).toList();
    TrialException.unless(texts.equals(List.of(wanted)), "the batch has " + texts);
    return "\"" + String.join("\", \"", texts) + "\"";
  }
}
