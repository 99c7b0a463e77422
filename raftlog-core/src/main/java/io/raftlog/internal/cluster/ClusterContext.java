package io.raftlog.internal.cluster;

import io.raftlog.LogOptions;
import io.raftlog.NodeClosedException;
import io.raftlog.NodeId;
import io.raftlog.internal.cluster.catalog.Catalog;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.spi.PeerConnection;
import io.raftlog.spi.Transport;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * What the classes of this package know of their node.
 *
 * @param configured the builder's members
 * @param builderLogs the builder's logs
 * @param callbacks completes users' futures
 * @param clock the steady clock, in nanoseconds
 */
public record ClusterContext(
    Member self,
    Map<NodeId, String> configured,
    NavigableMap<String, LogOptions> builderLogs,
    Transport transport,
    LogHost logs,
    Callbacks callbacks,
    LongSupplier clock) {
  /** The time in which a node hears of a log that any connected member has formed. */
  long formationNewsNanos() {
    return 6 * timing().electionTimeout().toNanos();
  }

  long nowNanos() {
    return clock.getAsLong();
  }

  NodeId id() {
    return self.node();
  }

  /**
   * The builder's first formed log, which decides who founds the catalog. A log that a release has
   * added cannot be formed while a member is lost.
   */
  Optional<Replica> foundingLog() {
    return builderReplicas().filter(log -> log.status().formed()).findFirst().or(this::anchor);
  }

  /** The log whose formation names the cluster in notes: the builder's first, or the catalog's. */
  Optional<Replica> anchor() {
    return logs.replica(builderLogs.isEmpty() ? Catalog.LOG_ID : builderLogs.firstKey());
  }

  /**
   * Whether the configuration names no other member, although others could call this node. It may
   * be outdated: the cluster may have grown.
   */
  boolean isAloneOnANetwork() {
    return configured.size() == 1 && !transport.isInProcess();
  }

  /** The options whose timing the catalog's log has. */
  LogOptions timing() {
    return builderLogs.values().stream().findFirst().orElse(LogOptions.DEFAULT);
  }

  Stream<Replica> builderReplicas() {
    return builderLogs.keySet().stream().flatMap(name -> logs.replica(name).stream());
  }

  /** Equal on nodes whose builders name the same logs. */
  int builderLogsHash() {
    return hash(builderLogs.navigableKeySet());
  }

  /** The hash of a builder that names one more log. */
  int builderLogsHashWith(String name) {
    SortedSet<String> names = new TreeSet<>(builderLogs.keySet());
    names.add(name);
    return hash(names);
  }

  private static int hash(SortedSet<String> names) {
    return String.join("/", names).hashCode();
  }

  /** The connection to a node; assumed to work if the transport does not say. */
  PeerConnection connection(NodeId node) {
    return transport.connections().getOrDefault(node, PeerConnection.CONNECTED);
  }

  NodeClosedException closed() {
    return new NodeClosedException("node %s is closed; use another node".formatted(id()));
  }
}
