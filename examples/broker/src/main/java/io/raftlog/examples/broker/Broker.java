package io.raftlog.examples.broker;

import io.raftlog.LogOptions;
import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.examples.broker.proto.NodeStatus;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.Topic;
import io.raftlog.examples.broker.proto.TopicStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The message broker's logic on one node, independent of any client protocol. Thread-safe.
 *
 * <p>Each topic is stored in its own log, and one additional log holds the {@link Catalog} of
 * topics and subscriptions. The node that leads the catalog's log also delivers push subscriptions,
 * and deletes the logs of deleted topics.
 */
public final class Broker implements AutoCloseable {
  /** The name of the catalog's log. */
  public static final String CATALOG = "catalog";

  private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
  private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(10);
  private static final long MAINTENANCE_INTERVAL_MILLIS = 500;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Store store;
  private final Topics topics;
  private final Subscriptions subscriptions;
  private final Pushes pushes;
  private final Budget budget;
  private final Map<String, String> urls;

  /**
   * Adds the catalog's log to {@code node} and starts the node. {@code urls} maps each node id to
   * the URL that {@link #status} advertises to clients.
   */
  public Broker(RaftLogNode.Builder node, AllowList allowed, Map<String, String> urls) {
    this(node, allowed, urls, new Budget(Runtime.getRuntime().maxMemory() / 4));
  }

  Broker(RaftLogNode.Builder node, AllowList allowed, Map<String, String> urls, Budget budget) {
    this.urls = urls;
    this.budget = budget;
    store = new Store(node.log(CATALOG, logOptions(Retention.NEEDED)).start());
    topics = new Topics(store, budget);
    subscriptions = new Subscriptions(store, topics, allowed, budget);
    pushes = new Pushes(subscriptions, allowed, threads);
    threads.execute(this::runMaintenance);
  }

  static LogOptions logOptions(Retention retention) {
    return LogOptions.builder().retention(retention).appendTimeout(APPEND_TIMEOUT).build();
  }

  public RaftLogNode node() {
    return store.node;
  }

  public Replicated<?> machine() {
    return store.catalog;
  }

  public Topics topics() {
    return topics;
  }

  public Subscriptions subscriptions() {
    return subscriptions;
  }

  /** Returns the number of bytes reserved for the batches that this node is delivering. */
  public int deliveryBytes() {
    return budget.takenBytes();
  }

  /** Returns this node's local view of the cluster and its topics, which may be stale. */
  public NodeStatus status() {
    LogStatus log = node().log(CATALOG).status();
    Map<String, Boolean> connected = new TreeMap<>(Map.of(node().id().toString(), true));
    log.peers().forEach(peer -> connected.put(peer.node().toString(), peer.connected()));
    NodeStatus.Builder status =
        NodeStatus.newBuilder()
            .setNode(node().id().toString())
            .setReady(node().isReady())
            .setLeader(leader(log))
            .setTerm(log.term());
    connected.forEach(
        (id, up) ->
            status
                .addMembersBuilder()
                .setNode(id)
                .setConnected(up)
                .setLag(lag(id))
                .setUrl(urls.getOrDefault(id, "")));
    return status.addAllTopics(store.queryLocally(this::describe)).build();
  }

  private long lag(String member) {
    return topics.logIds().stream()
        .flatMap(id -> store.log(id).stream())
        .flatMap(log -> log.status().peers().stream())
        .filter(peer -> peer.node().toString().equals(member))
        .mapToLong(peer -> peer.behind().orElse(0))
        .sum();
  }

  /**
   * Returns the topic statuses that {@link #status} includes. Throws {@link Refusal} if the catalog
   * query takes longer than {@code limit}.
   */
  public List<TopicStatus> topicStatuses(Duration limit) {
    return store.queryLocally(limit, this::describe);
  }

  private List<TopicStatus> describe(Catalog catalog) {
    List<TopicStatus> statuses = new ArrayList<>();
    for (Topic topic : catalog.topics()) {
      TopicStatus.Builder status =
          TopicStatus.newBuilder().setTopic(topic.getTopic()).setTopicId(topic.getTopicId());
      store
          .log(topic.getTopicId())
          .map(RaftLog::status)
          .ifPresent(
              log ->
                  status
                      .setLeader(leader(log))
                      .setTerm(log.term())
                      .setStartOffset(log.startOffset())
                      .setEndOffset(log.endOffset()));
      catalog
          .groups(topic.getTopic())
          .map(group -> group.status(status.getStartOffset(), status.getEndOffset()))
          .forEach(status::addSubscriptions);
      statuses.add(status.build());
    }
    return statuses;
  }

  private static String leader(LogStatus log) {
    return log.leader().map(NodeId::toString).orElse("");
  }

  private void runMaintenance() {
    while (!threads.isShutdown()) {
      try {
        TimeUnit.MILLISECONDS.sleep(MAINTENANCE_INTERVAL_MILLIS);
        topics.forgetDeletedLogs();
        boolean isLeader = node().log(CATALOG).status().role() == LogStatus.Role.LEADER;
        pushes.runOnly(isLeader ? store.queryLocally(Broker::pushSubscriptions) : Set.of());
        if (isLeader) {
          topics.deleteUnlistedLogs();
        }
      } catch (InterruptedException | RejectedExecutionException closed) {
        return;
      } catch (RuntimeException e) {
        LOG.debug("upkeep failed, and is repeated: {}", Refusal.of(e).reason());
      }
    }
  }

  private static Set<Subscription> pushSubscriptions(Catalog catalog) {
    return catalog.groups().filter(Group::isPush).map(Group::settings).collect(Collectors.toSet());
  }

  @Override
  public void close() {
    threads.shutdownNow();
    node().close();
  }
}
