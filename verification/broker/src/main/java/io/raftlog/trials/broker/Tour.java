package io.raftlog.trials.broker;

import com.sun.net.httpserver.HttpServer;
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
import io.raftlog.harness.Waiting;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/** Follows two messages through the broker, and prints a line for each step. */
record Tour(ProcessCluster cluster, Console console, HttpServer receiver) {
  private static final String TOPIC = "news";
  private static final String READER = "reader";
  private static final int PUSH_LEASE_SECONDS = 6;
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
    Inbox mailer = subscribeByPush(home, "mailer");
    Inbox auditor = subscribeByPush(others.get(1), "auditor");
    publish(leader, 0, "hello");
    awaitPush(mailer, "hello");
    awaitPush(auditor, "hello");
    Batch.Builder batch = subscriber.call("Pull", PULL, Batch.newBuilder());
    console.say("%s: received %s", home.nodeId(), expect(batch, "hello"));
    subscriber.call("Ack", batch.getReceipt(), Settled.newBuilder());
    console.say("%s: acknowledged it", home.nodeId());
    unsubscribe(home, READER);
    unsubscribe(home, auditor.name());

    cluster.kill(leader);
    console.say("%s: was the leader, and is killed with kill -9", leader.nodeId());
    console.say("%s: is the new leader", cluster.leader().nodeId());
    publish(others.get(1), 1, "hello again");
    awaitPush(mailer, "hello again");
    int status =
        subscriber.http.send(subscriber.post("Pull", PULL), BodyHandlers.discarding()).statusCode();
    TrialException.unless(status == 404, "a pull after Unsubscribe got " + status);
    console.say("%s: received nothing: the subscription is gone (404)", home.nodeId());
    Batch.Builder all =
        subscriber.call("Read", ReadRequest.newBuilder().setTopic(TOPIC), Batch.newBuilder());
    console.say(
        "%s: read the topic from its start: %s",
        home.nodeId(), expect(all, "hello", "hello again"));
    TrialException.unless(
        auditor.texts().equals(Set.of("hello")),
        "auditor unsubscribed, but received " + auditor.texts());
    console.say("auditor: received no push after unsubscribing");
  }

  /** The distinct texts that the broker has pushed to one subscriber. */
  private record Inbox(String name, Set<String> texts) {}

  private Inbox subscribeByPush(ChildProcess node, String name) throws InterruptedException {
    Inbox inbox = new Inbox(name, new CopyOnWriteArraySet<>());
    BrokerTrial.receivePushes(
        receiver,
        "/" + name,
        messages -> messages.forEach(message -> inbox.texts().add(message.getText())));
    String url = "http://127.0.0.1:" + receiver.getAddress().getPort() + "/" + name;
    new BrokerClient(List.of(node))
        .call(
            "Subscribe",
            Subscription.newBuilder()
                .setTopic(TOPIC)
                .setSubscription(name)
                .setPushUrl(url)
                .setLeaseSeconds(PUSH_LEASE_SECONDS),
            Subscription.newBuilder());
    console.say("%s: subscribed %s, with pushes to %s", node.nodeId(), name, url);
    return inbox;
  }

  private void awaitPush(Inbox inbox, String text) throws InterruptedException {
    Waiting.until(
        "a push to " + inbox.name(), ProcessCluster.LIMIT, () -> inbox.texts().contains(text));
    console.say("%s: received \"%s\" by push", inbox.name(), text);
  }

  private void unsubscribe(ChildProcess node, String name) throws InterruptedException {
    new BrokerClient(List.of(node))
        .call(
            "Unsubscribe",
            SubscriptionName.newBuilder().setTopic(TOPIC).setSubscription(name),
            Empty.newBuilder());
    console.say("%s: unsubscribed %s", node.nodeId(), name);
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
