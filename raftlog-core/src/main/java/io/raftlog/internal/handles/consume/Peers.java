package io.raftlog.internal.handles.consume;

import io.raftlog.NodeId;
import io.raftlog.internal.support.Nanos;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Exchanges reports with the other nodes, and keeps the last one of each. Owned by the timer's
 * thread; any thread may call {@link #forEachLive}.
 */
final class Peers {
  private record Heard(ConsumerHeartbeat report, long nanos) {
    Stream<ConsumerHeartbeat.Entry> live(long nowNanos) {
      return report.consumers().stream()
          .filter(entry -> nowNanos - nanos < entry.member().leaseNanos());
    }
  }

  /** What the leader must learn without delay: a consumer's state, and its client's connection. */
  private record MemberState(GroupMember member, long attachment) {}

  private record Sent(List<MemberState> states, List<ConsumerHeartbeat.Grant> grants) {}

  private final ConsumerPorts ports;
  private final Runnable onNews;
  private final long session;
  private final Map<NodeId, Heard> heard = new ConcurrentSkipListMap<>();
  private final Map<NodeId, Sent> sent = new HashMap<>();

  /** Peers that have not heard this node, or have just started. They get a report at once. */
  private final Set<NodeId> unanswered = new TreeSet<>();

  /** Takes a listener for reports that are more than a renewal. */
  Peers(ConsumerPorts ports, Runnable onNews) {
    this.onNews = onNews;
    this.ports = ports;
    this.session = ports.nonce();
  }

  /** Returns whether the report is new, and has grants that answer a report of this session. */
  boolean receive(NodeId from, ConsumerHeartbeat report, long nowNanos) {
    Heard last = heard.get(from);
    boolean isKnown = last != null && last.report().session() == report.session();
    if (last != null && isKnown && report.stampNanos() - last.report().stampNanos() < 0) {
      return false;
    }
    heard.put(from, new Heard(report, nowNanos));
    boolean knowsUs = report.echo().session() == session;
    if (!isKnown || !knowsUs) {
      unanswered.add(from);
    }
    if (last == null
        || !isKnown
        || !knowsUs
        || !states(last.live(nowNanos)).equals(states(report.consumers().stream()))) {
      onNews.run();
    }
    return knowsUs;
  }

  private static List<MemberState> states(Stream<ConsumerHeartbeat.Entry> entries) {
    return entries.map(entry -> new MemberState(entry.member(), entry.attachment())).toList();
  }

  /** When the next lease of another node's consumer ends, unless a time is earlier. */
  long nextLeaseEnd(long nowNanos, long latestNanos) {
    return heard.values().stream()
        .flatMapToLong(
            last ->
                last.live(nowNanos)
                    .mapToLong(entry -> last.nanos() + entry.member().leaseNanos()))
        .reduce(latestNanos, Nanos::earlier);
  }

  long session() {
    return session;
  }

  boolean hasHeard(List<NodeId> peers) {
    return heard.keySet().containsAll(peers);
  }

  /** Passes on the consumers of other nodes whose leases have not ended. */
  void forEachLive(long nowNanos, BiConsumer<NodeId, ConsumerHeartbeat.Entry> action) {
    heard.forEach((node, last) -> last.live(nowNanos).forEach(entry -> action.accept(node, entry)));
  }

  /**
   * Reports to each peer for which something has changed, or to all for a renewal.
   *
   * @param concerned the peers of the logs that have consumers
   */
  void report(
      Set<NodeId> concerned,
      List<ConsumerHeartbeat.Entry> own,
      Map<NodeId, List<ConsumerHeartbeat.Grant>> grants,
      boolean isRenewal,
      long nowNanos) {
    List<MemberState> states = states(own.stream());
    Set<NodeId> all = new TreeSet<>(concerned);
    all.addAll(unanswered);
    all.addAll(sent.keySet()); // they learn that the last consumer is gone
    for (NodeId peer : all) {
      Sent next = new Sent(states, grants.getOrDefault(peer, List.of()));
      if (unanswered.remove(peer) || isRenewal || !next.equals(sent.get(peer))) {
        Heard last = heard.get(peer);
        ConsumerHeartbeat.Echo echo =
            last == null
                ? ConsumerHeartbeat.Echo.NONE
                : new ConsumerHeartbeat.Echo(last.report().session(), last.report().stampNanos());
        ports.send(
            peer, new ConsumerHeartbeat(session, nowNanos, echo, own, next.grants()).encode());
        sent.put(peer, next);
      }
    }
    sent.keySet().retainAll(concerned);
  }
}
