package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.get;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * One node with the logs of a pipeline, each of which can fail alone. Under {@link OnClients}, the
 * application runs on a client.
 */
final class Pipeline implements AutoCloseable {
  static final String ORDERS = TestCluster.LOG;
  static final String INVOICES = "invoices";
  static final String FAILED = "failed";

  /** A log without a key index. */
  static final String AUDIT = "audit";

  /** A log whose capacity is four appends. */
  static final String NARROW = "narrow";

  static final String GROUP = "invoicer";

  final RaftLogNode node;
  final RaftLogs app;

  private final TestCluster cluster = TestCluster.of(1, TestCluster.FAST);
  private final String id = cluster.members().get(0);
  private int orders;

  Pipeline() {
    RaftLogNode.Builder builder = cluster.builder(id).indexKeys(INVOICES).indexKeys(NARROW);
    List.of(ORDERS, INVOICES, FAILED, AUDIT).forEach(log -> builder.log(log, TestCluster.FAST));
    node =
        cluster.put(
            id, builder.log(NARROW, TestCluster.fast().maxInFlightAppends(4).build()).start());
    app = cluster.instance(id);
    soon(() -> node.isReady() && app.isReady());
  }

  /** Appends orders whose texts are their offsets. */
  void order(int count, IntFunction<String> key) {
    List<Message> messages =
        IntStream.range(orders, orders + count)
            .mapToObj(offset -> Message.ofText("" + offset).withTextKey(key.apply(offset)))
            .toList();
    get(node.log(ORDERS).appendMessages("shop", orders, messages));
    orders += count;
  }

  ConsumerFeed consume(ConsumeOptions options, ConsumeHandler<LogRecord> handler) {
    return app.log(ORDERS).consume(GROUP, options, handler);
  }

  ChaosLog disk(String log) {
    return cluster.disk(id).log(log);
  }

  long committed() {
    return node.log(ORDERS).subscriptions().stream()
        .filter(group -> group.name().equals(GROUP))
        .mapToLong(SubscriptionStatus::position)
        .findFirst()
        .orElse(0);
  }

  void awaitCommitted() {
    soon(() -> committed() == orders);
  }

  List<String> texts(String log) {
    List<String> texts = new ArrayList<>();
    long end = get(node.log(log).endOffset(Consistency.LINEARIZABLE));
    while (texts.size() < end) {
      get(node.log(log).read(texts.size(), 1_000))
          .records()
          .forEach(each -> texts.add(each.text()));
    }
    return texts;
  }

  /** Returns the texts of the first orders. */
  static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(String::valueOf).toList();
  }

  @Override
  public void close() {
    List.of(ORDERS, INVOICES, NARROW).forEach(log -> disk(log).resume());
    cluster.close();
  }
}
