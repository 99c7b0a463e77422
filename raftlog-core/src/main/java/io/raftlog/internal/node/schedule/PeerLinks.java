package io.raftlog.internal.node.schedule;

import io.raftlog.NodeId;
import io.raftlog.internal.format.wire.NodeHeartbeat;
import io.raftlog.spi.Frame;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Exchanges node-level heartbeats with the other nodes. They replace the Raft heartbeats of idle
 * logs, whose replicas can then <i>sleep</i>; see {@link ScheduledLog}. Used only by the event
 * loop, except {@link #receive}.
 *
 * <p>The shared heartbeat uses the shortest {@code heartbeatInterval} and {@code electionTimeout}
 * among the node's logs.
 */
final class PeerLinks {
  private record Arrival(NodeHeartbeat heartbeat, long nanos) {}

  /** With fewer application logs than this, no replica sleeps and leaders are not balanced. */
  private static final int MANY_LOGS = 3;

  private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final BiConsumer<NodeId, Frame> send;
  private final Map<NodeId, PeerLink> links = new TreeMap<>();

  /** The newest heartbeat of each peer that the loop has not seen. */
  private final ConcurrentSkipListMap<NodeId, Arrival> arrivals = new ConcurrentSkipListMap<>();

  volatile boolean hasManyLogs;

  /** The number of peers whose links work in both directions, as of the last heartbeat. */
  int reachablePeers;

  /**
   * Whether one of this node's links has failed, and a peer that is eligible to lead reaches more
   * nodes than this node does.
   */
  boolean hasBetterConnectedPeer;

  /**
   * Whether a log's leader or a peer's tokens (see {@link ScheduledLog}) have changed since the
   * leaders were last found to be balanced.
   */
  boolean hasPlacementChanged;

  /** The shortest heartbeat interval and election timeout of all logs. */
  private long intervalNanos = LONGEST_NANOS;

  long timeoutNanos = LONGEST_NANOS;

  private int userLogs;
  private long beatNanos;
  private long runningAtBeatNanos;

  PeerLinks(BiConsumer<NodeId, Frame> send, long nowNanos) {
    this.send = send;
    this.beatNanos = nowNanos;
  }

  void count(ScheduledLog log) {
    intervalNanos = Math.min(intervalNanos, log.core.config().heartbeatNanos());
    timeoutNanos = Math.min(timeoutNanos, log.core.config().electionTimeoutNanos());
    userLogs += log.isApplicationLog() ? 1 : 0;
    hasManyLogs = userLogs >= MANY_LOGS;
  }

  void recount(Collection<ScheduledLog> logs) {
    intervalNanos = LONGEST_NANOS;
    timeoutNanos = LONGEST_NANOS;
    userLogs = 0;
    logs.forEach(this::count);
  }

  /**
   * Whether this node has more than one application log. The logs can then have different leaders,
   * so one failed link could affect leaders on two nodes.
   */
  boolean hasSeveralLogs() {
    return userLogs > 1;
  }

  PeerLink to(NodeId peer) {
    return links.computeIfAbsent(peer, PeerLink::new);
  }

  Collection<PeerLink> all() {
    return links.values();
  }

  /**
   * Returns the time on a clock that excludes long pauses of this process. Sleeping replicas
   * advance their log time (the clock for producer expiry and retention) by this clock, because log
   * time must not count such pauses.
   */
  long runningNanos(long nowNanos) {
    return runningAtBeatNanos + Math.min(nowNanos - beatNanos, 2 * timeoutNanos);
  }

  void receive(NodeId from, NodeHeartbeat heartbeat, long nowNanos) {
    arrivals.put(from, new Arrival(heartbeat, nowNanos));
  }

  void takeArrivals() {
    for (var next = arrivals.pollFirstEntry(); next != null; next = arrivals.pollFirstEntry()) {
      hasPlacementChanged |=
          to(next.getKey()).receive(next.getValue().heartbeat(), next.getValue().nanos());
    }
  }

  boolean isBeating() {
    return hasManyLogs || !links.isEmpty();
  }

  /**
   * Returns when the next heartbeat is due. Heartbeats are aligned to multiples of the interval, as
   * are the heartbeats of logs that are awake.
   */
  long nextBeatNanos() {
    return (Math.floorDiv(beatNanos, intervalNanos) + 1) * intervalNanos;
  }

  /**
   * Detects silent peers, and sends the heartbeats. Declaring a peer silent wakes the replicas that
   * rely on its heartbeats. This happens in less than an election timeout, so that those replicas
   * are awake in time to start an election.
   */
  void sendHeartbeats(boolean mayLead, long nowNanos) {
    // A pause of this process must not count as an outage of its peers.
    long elapsedNanos = Math.min(nowNanos - beatNanos, intervalNanos);
    runningAtBeatNanos = runningNanos(nowNanos);
    beatNanos = nowNanos;
    for (PeerLink link : links.values()) {
      if (link.isAlive && nowNanos - link.heardNanos >= (intervalNanos + timeoutNanos) / 2) {
        link.markSilent();
      }
    }
    measureReach();
    boolean isFitToLead = isFitToLead(mayLead);
    for (PeerLink link : links.values()) {
      link.probation.observe(
          link.isTwoWay, link.reach > 0 && link.reach < reachablePeers, elapsedNanos, timeoutNanos);
      if (link.isUsed()) {
        send.accept(
            link.peer,
            link.nextHeartbeat(isFitToLead, mayLead ? reachablePeers : 0, nowNanos).encode());
      }
    }
    links.values().removeIf(link -> !link.isAlive && !link.isUsed());
  }

  /** Whether this node takes part in leader balancing. */
  boolean isFitToLead(boolean mayLead) {
    return mayLead && hasManyLogs && !hasBetterConnectedPeer;
  }

  private void measureReach() {
    int peers = 0;
    int best = 0;
    reachablePeers = 0;
    for (PeerLink link : links.values()) {
      if (link.logs > 0) {
        peers++;
        reachablePeers += link.isTwoWay ? 1 : 0;
        best = Math.max(best, link.reach);
      }
    }
    hasBetterConnectedPeer = reachablePeers < Math.min(peers, best);
  }
}
