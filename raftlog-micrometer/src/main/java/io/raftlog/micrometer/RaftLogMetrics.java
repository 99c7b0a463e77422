package io.raftlog.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.raftlog.Feed;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Publishes the metrics of a node or a client to Micrometer. Thread-safe.
 *
 * <pre>{@code
 * new RaftLogMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <p>All names begin with {@code raftlog.}, and each meter has the node's id in the tag {@code
 * member}. The meters of logs, peers, subscriptions and state machines are added and removed with
 * them, within about a second. All meters are removed when the node or this binder is closed.
 *
 * <p>A client has no meters for replicas, disks or state machines. While it is not connected to a
 * member, its term and offsets are NaN, and its subscriptions have no meters.
 *
 * <p>{@code raftlog.append.failures} counts neither a cancelled {@code appendRequest}, nor a retry
 * that the Spring template's {@code appendOnce} recognizes. If a client's plain append, producer or
 * command fails in a member's replica, both the client and that member count the attempt, except
 * that the member does not count a reused explicit sequence number.
 */
public final class RaftLogMetrics implements MeterBinder, AutoCloseable {
  private final RaftLogs node;
  private final Tags tags;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<MeterRegistry, Feed> bindings = new HashMap<>();
  private final List<NodeMeters> bound = new CopyOnWriteArrayList<>();

  /**
   * Creates a binder for a member, without further tags.
   *
   * @param node a started node
   */
  public RaftLogMetrics(RaftLogNode node) {
    this(node, Tags.empty());
  }

  /**
   * Creates a binder for a member.
   *
   * @param node a started node
   * @param tags additional tags for every meter
   */
  public RaftLogMetrics(RaftLogNode node, Iterable<Tag> tags) {
    this((RaftLogs) node, tags);
  }

  /**
   * Creates a binder without further tags.
   *
   * @param node a started node or client
   */
  public RaftLogMetrics(RaftLogs node) {
    this(node, Tags.empty());
  }

  /**
   * Creates a binder.
   *
   * @param node a started node or client
   * @param tags additional tags for every meter. Use them to distinguish nodes with the same id in
   *     one registry
   */
  public RaftLogMetrics(RaftLogs node, Iterable<Tag> tags) {
    this.node = Objects.requireNonNull(node, "node must not be null");
    this.tags = Tags.of("member", node.id().toString()).and(tags);
  }

  /**
   * Registers the meters, which count from now on. Does nothing if this binder is bound to that
   * registry already, or if the node is closed.
   *
   * @param registry the registry to publish to
   */
  @Override
  public void bindTo(MeterRegistry registry) {
    Objects.requireNonNull(registry, "registry must not be null");
    lock.lock();
    try {
      bindings.computeIfAbsent(registry, this::bind);
    } finally {
      lock.unlock();
    }
  }

  private Feed bind(MeterRegistry registry) {
    MeterGroup meters = new MeterGroup(registry, tags);
    NodeMeters shared = new NodeMeters(node, meters);
    Feed feed =
        node.observe(
            (log, usage) -> new LogMeters(log, usage, meters.newGroup("log", log.id()), shared));
    bound.add(shared);
    var unused =
        feed.ended()
            .whenComplete(
                (done, thrown) -> {
                  bound.remove(shared);
                  shared.clients.remove();
                  meters.remove();
                });
    return feed;
  }

  /**
   * Adds a failure to {@code raftlog.append.failures} that the log itself cannot see. This is for
   * code that queues or validates appends before it passes them to the log, such as the Spring
   * template.
   *
   * @param logId the log of the append; the call has no effect if that log has no meters
   * @param cause the failure, whose class determines the {@code reason} tag
   */
  public void countAppendFailure(String logId, Throwable cause) {
    for (NodeMeters meters : bound) {
      FailureCounters counters = meters.appendFailures.get(logId);
      if (counters != null) {
        counters.count(cause);
      }
    }
  }

  /**
   * Removes the meters from all registries. The node keeps running, and the binder can be bound
   * again.
   */
  @Override
  public void close() {
    lock.lock();
    try {
      bindings.values().forEach(Feed::close);
      bindings.clear();
    } finally {
      lock.unlock();
    }
  }
}
