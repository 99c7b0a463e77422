package io.raftlog.examples.broker;

import static io.raftlog.examples.broker.Refusal.Code.INVALID_ARGUMENT;
import static io.raftlog.examples.broker.Refusal.Code.NOT_FOUND;
import static io.raftlog.examples.broker.Refusal.Code.RESOURCE_EXHAUSTED;
import static io.raftlog.examples.broker.Refusal.Code.UNAVAILABLE;

import io.raftlog.AppendResult;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.Retention;
import io.raftlog.examples.broker.proto.Command;
import io.raftlog.examples.broker.proto.Empty;
import io.raftlog.examples.broker.proto.FollowRequest;
import io.raftlog.examples.broker.proto.PublishRequest;
import io.raftlog.examples.broker.proto.Published;
import io.raftlog.examples.broker.proto.ReadRequest;
import io.raftlog.examples.broker.proto.Start;
import io.raftlog.examples.broker.proto.Topic;
import io.raftlog.examples.broker.proto.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and deletes topics, publishes to them and reads them. Thread-safe; all methods block. */
public final class Topics {
  private static final Logger EVENTS = LoggerFactory.getLogger("broker");

  private final Store store;
  private final Budget budget;

  /** This node's producers, by topic id. They append for requests that specify no producer. */
  private final Map<String, CompletableFuture<Producer>> producers = new ConcurrentHashMap<>();

  Topics(Store store, Budget budget) {
    this.store = store;
    this.budget = budget;
  }

  public Topic create(Topic wanted) {
    Command.Builder command = Command.newBuilder().setCreateTopic(Limits.checked(wanted));
    return withLog(store.submit(command).getTopic()).topic();
  }

  /** Removes the topic from the catalog. {@link #deleteUnlistedLogs} frees the disk space. */
  public Empty delete(TopicName name) {
    Limits.name("topic", name.getTopic());
    store.submit(Command.newBuilder().setDeleteTopic(name));
    return Empty.getDefaultInstance();
  }

  public Published publish(PublishRequest request) {
    Limits.range(
        "the number of messages", request.getMessagesCount(), 1, Limits.MAX_PUBLISHED_MESSAGES);
    List<Message> messages =
        request.getMessagesList().stream()
            .map(message -> Message.of(Limits.checked(message).toByteArray()))
            .toList();
    boolean numbered = !request.getProducer().isEmpty() || request.getSequence() != 0;
    if (numbered) {
      Limits.name("producer", request.getProducer());
      Limits.range("sequence", request.getSequence(), 0, Long.MAX_VALUE / 2);
    }
    RaftLog log = find(request.getTopic(), "").log();
    AppendResult result =
        numbered
            ? Store.result(
                log.appendMessages(
                    "client/" + request.getProducer(), request.getSequence(), messages))
            : appendAsNode(log, messages);
    boolean duplicate = numbered && result.outcome() == AppendResult.Outcome.DUPLICATE;
    EVENTS.info(
        "node={} published topic={} offset={} messages={} duplicate={}",
        store.node.id(),
        request.getTopic(),
        result.offset(),
        messages.size(),
        duplicate);
    return Published.newBuilder().setOffset(result.offset()).setDuplicate(duplicate).build();
  }

  private AppendResult appendAsNode(RaftLog log, List<Message> messages) {
    CompletableFuture<Producer> producer =
        producers.computeIfAbsent(log.id(), id -> log.producer("node/" + store.node.id()));
    try {
      return Store.result(Store.result(producer).appendMessages(messages));
    } catch (Refusal e) {
      if (e.code() == RESOURCE_EXHAUSTED && !producer.isCompletedExceptionally()) {
        throw e;
      }
      // The producer may have failed permanently, so discard it. The next request registers a new
      // producer, which fences the old one.
      producers.remove(log.id(), producer);
      throw new Refusal(UNAVAILABLE, e.reason());
    }
  }

  /**
   * Sends one batch from the requested offset. The batch is empty if that offset is the end of the
   * topic and no message arrives within the requested wait.
   */
  public void read(ReadRequest given, Sink sink) throws InterruptedException {
    ReadRequest request = Limits.checked(given);
    TopicLog topic = find(request.getTopic(), request.getTopicId());
    long offset =
        request.hasOffset() ? topic.checked(request.getOffset()) : topic.offsetOf(Start.EARLIEST);
    Position position = new Position(topic, offset);
    Store.awaitAny(position.whenPublished(Duration.ofSeconds(request.getWaitSeconds())));
    if (!position.trySend(request.getMaxMessages(), budget, sink)) {
      sink.send(position.emptyBatch());
    }
  }

  /** Sends each message once and in its topic's order, until the thread is interrupted. */
  public void follow(FollowRequest given, Sink client) throws InterruptedException {
    FollowRequest request = Limits.checked(given);
    List<Position> positions = positions(request);
    Sink sink =
        batch -> client.send(batch.toBuilder().setCursor(Position.cursor(positions)).build());
    for (Position position : positions) {
      sink.send(position.emptyBatch());
    }
    try {
      stream(positions, request.getMaxMessages(), sink);
    } catch (Refusal e) {
      if (e.code() == NOT_FOUND) {
        requireTopicsExist(positions); // Throws an error that names the deleted topic.
      }
      throw e;
    }
  }

  private void stream(List<Position> positions, int maxMessages, Sink sink)
      throws InterruptedException {
    while (true) {
      boolean isIdle = true;
      for (Position position : positions) {
        isIdle &= !position.trySend(maxMessages, budget, sink);
      }
      if (isIdle && !awaitMessages(positions)) {
        // This linearizable check fails on a partitioned node. The failure ends the stream, so that
        // the client reconnects to another node.
        requireTopicsExist(positions);
        sink.send(positions.get(0).emptyBatch());
      }
    }
  }

  private void requireTopicsExist(List<Position> positions) {
    positions.forEach(position -> find(position.topic().getTopic(), position.topic().getTopicId()));
  }

  private static boolean awaitMessages(List<Position> positions) throws InterruptedException {
    Store.awaitAny(
        positions.stream()
            .map(position -> position.whenPublished(Sink.IDLE))
            .toArray(CompletableFuture<?>[]::new));
    return positions.stream().anyMatch(position -> position.behind() > 0);
  }

  private List<Position> positions(FollowRequest request) {
    List<String> names =
        Stream.concat(
                Stream.of(request.getTopic()).filter(name -> !name.isEmpty()),
                request.getTopicsList().stream())
            .distinct()
            .toList();
    Limits.range("the number of topics", names.size(), 1, Limits.MAX_FOLLOWED_TOPICS);
    if (!request.getCursor().isEmpty()) {
      return Position.resume(names, request.getCursor(), name -> find(name, ""));
    }
    if (names.size() > 1 && (request.hasOffset() || !request.getTopicId().isEmpty())) {
      throw new Refusal(INVALID_ARGUMENT, "offset and topicId are for one topic; use cursor");
    }
    return names.stream()
        .map(name -> find(name, request.getTopicId()))
        .map(
            topic ->
                new Position(
                    topic,
                    request.hasOffset()
                        ? topic.checked(request.getOffset())
                        : topic.offsetOf(request.getStart())))
        .toList();
  }

  TopicLog find(String name, String id) {
    Limits.name("topic", name);
    return withLog(store.query(catalog -> catalog.topic(name, id)));
  }

  /**
   * Pairs a topic with its log, and creates the log if it is missing. Every request does so,
   * because the node that added the topic to the catalog may have crashed before creating the log.
   */
  private TopicLog withLog(Topic topic) {
    return new TopicLog(topic, store.log(topic.getTopicId()).orElseGet(() -> createLog(topic)));
  }

  private RaftLog createLog(Topic topic) {
    Retention retention = Retention.ofAge(Duration.ofSeconds(topic.getRetentionSeconds()));
    return Store.result(store.node.createLog(topic.getTopicId(), Broker.logOptions(retention)));
  }

  void deleteUnlistedLogs() {
    // List the logs before querying the catalog. A topic enters the catalog before its log is
    // created, so a listed log that the later query does not return must belong to a deleted topic.
    Set<String> unlisted = logIds();
    store.query(Catalog::topics).forEach(topic -> unlisted.remove(topic.getTopicId()));
    unlisted.forEach(id -> Store.result(store.node.deleteLog(id)));
  }

  void forgetDeletedLogs() {
    producers.keySet().removeIf(id -> store.log(id).isEmpty());
  }

  Set<String> logIds() {
    return store.node.logs().stream()
        .filter(id -> id.startsWith(Catalog.TOPIC_ID_PREFIX))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
