package io.raftlog.internal.cluster;

import io.raftlog.NodeClosedException;
import io.raftlog.Retention;
import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.raft.state.MemberPlan;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.shared.ReplicaNotice;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes this node's replicas of the logs that only other members declare. Their failures
 * do not affect the node's own logs. The reconciler thread calls {@link #apply}, and any thread may
 * call the other methods.
 */
final class UndeclaredLogs {
  private static final Logger LOG = LoggerFactory.getLogger(UndeclaredLogs.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ClusterContext node;
  private final Consumer<String> onStored;
  private final Map<String, String> openFailures = new ConcurrentSkipListMap<>();
  private volatile Map<String, LogTemplate> applied = Map.of();
  private volatile long appliedNanos;

  /** {@code onStored} receives the name of each log that is opened. */
  UndeclaredLogs(ClusterContext node, Consumer<String> onStored) {
    this.node = node;
    this.onStored = onStored;
  }

  boolean contains(String name) {
    return applied.containsKey(name);
  }

  boolean hasFailedToOpen(String name) {
    return openFailures.containsKey(name);
  }

  /** Whether the wanted logs have changed, or a log that did not open is due for a retry. */
  boolean isDue(Map<String, LogTemplate> wanted) {
    return !wanted.equals(applied)
        || (!wanted.isEmpty()
            && node.nowNanos() - appliedNanos >= RETRY_NANOS
            && node.logs().undeclaredReplicas().count() < wanted.size());
  }

  /** Opens the wanted logs, and closes the others. Blocks. */
  void apply(Map<String, LogTemplate> wanted, MemberPlan plan) {
    Map<String, LogTemplate> missing = new TreeMap<>(wanted);
    for (Replica replica : node.logs().undeclaredReplicas().toList()) {
      String name = replica.config().logId();
      LogTemplate options = wanted.get(name);
      // The first leader's producer limits are permanent, so they must not be outdated.
      if (options != null && (replica.status().formed() || options.equals(applied.get(name)))) {
        missing.remove(name);
      } else {
        node.logs().closeUndeclared(name);
      }
    }
    openFailures.keySet().retainAll(missing.keySet());
    missing.forEach((name, options) -> tryOpen(name, options, plan));
    appliedNanos = node.nowNanos();
    applied = wanted;
  }

  private void tryOpen(String name, LogTemplate options, MemberPlan plan) {
    try {
      // Only a member that declares the log may decide to delete its records.
      if (node.logs().tryOpenUndeclared(name, options.options(Retention.FOREVER), plan)) {
        onStored.accept(name);
        openFailures.remove(name);
      }
    } catch (NodeClosedException e) {
      throw e;
    } catch (RuntimeException e) {
      if (openFailures.putIfAbsent(name, e.toString()) == null) {
        LOG.error(
            "node={} log={} is declared by another member, but cannot be opened here; retrying",
            node.id(),
            name,
            e);
      }
    }
  }

  /** Reports the logs that did not open or have stopped, which no {@code LogStatus} shows. */
  List<ReplicaNotice> notices() {
    Map<String, String> failures = new TreeMap<>();
    openFailures.forEach(failures::put);
    for (Replica replica : node.logs().undeclaredReplicas().toList()) {
      replica.status().failure().ifPresent(why -> failures.put(replica.config().logId(), why));
    }
    return failures.entrySet().stream()
        .map(
            log ->
                ReplicaNotice.blocked(
                    log.getKey(),
                    "cannot replicate a log that other members declare: " + log.getValue()))
        .toList();
  }
}
