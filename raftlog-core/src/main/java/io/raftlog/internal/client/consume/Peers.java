package io.raftlog.internal.client.consume;

import io.raftlog.ConsumerStatus;
import io.raftlog.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges reports with the other nodes, and keeps the last one of each. Owned by the timer's
 * thread; any thread may ask for {@link #statuses}.
 */
final class Peers {
  /** A lease is renewed four times, so that it survives the loss of a report. */
  private static final int RENEWALS = 4;

  private record Heard(Report report, long nanos) {
    Stream<Report.Entry> live(long nowNanos) {
      return report.consumers().stream()
          .filter(entry -> nowNanos - nanos < entry.presence().leaseNanos());
    }
  }

  private record Sent(List<Presence> presences, List<Report.Grant> grants, long nanos) {}

  private final ConsumerPorts ports;
  private final long session;
  private final Map<NodeId, Heard> heard = new ConcurrentSkipListMap<>();
  private final Map<NodeId, Sent> sent = new HashMap<>();

  /** Peers that have not heard this node, or have just started. They get a report at once. */
  private final Set<NodeId> unanswered = new TreeSet<>();

  Peers(ConsumerPorts ports) {
    this.ports = ports;
    this.session = ports.nonce();
  }

  /** Returns whether the report is new, and has grants that answer a report of this session. */
  boolean receive(NodeId from, Report report, long nowNanos) {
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
    return knowsUs;
  }

  boolean hasHeard(List<NodeId> peers) {
    return heard.keySet().containsAll(peers);
  }

  /** Passes on the consumers of other nodes whose leases have not ended. */
  void forEachLive(long nowNanos, BiConsumer<NodeId, Presence> action) {
    heard.forEach(
        (node, last) ->
            last.live(nowNanos).forEach(entry -> action.accept(node, entry.presence())));
  }

  Stream<ConsumerStatus> statuses(String logId, long nowNanos) {
    return heard.values().stream()
        .flatMap(last -> last.live(nowNanos))
        .filter(entry -> entry.presence().logId().equals(logId))
        .map(Report.Entry::status);
  }

  /**
   * Reports to each peer for which something has changed, or a renewal is due.
   *
   * @param concerned the peers of the logs that have consumers
   * @param leaseNanos the shortest lease
   */
  void report(
      Set<NodeId> concerned,
      List<Report.Entry> own,
      Map<NodeId, List<Report.Grant>> grants,
      long leaseNanos,
      long nowNanos) {
    List<Presence> presences = own.stream().map(Report.Entry::presence).toList();
    Set<NodeId> all = new TreeSet<>(concerned);
    all.addAll(unanswered);
    all.addAll(sent.keySet()); // they learn that the last consumer is gone
    for (NodeId peer : all) {
      Sent next = new Sent(presences, grants.getOrDefault(peer, List.of()), nowNanos);
      if (unanswered.remove(peer) || isDue(sent.get(peer), next, leaseNanos)) {
        Heard last = heard.get(peer);
        Report.Echo echo =
            last == null
                ? Report.Echo.NONE
                : new Report.Echo(last.report().session(), last.report().stampNanos());
        ports.send(peer, new Report(session, nowNanos, echo, own, next.grants()).encode());
        sent.put(peer, next);
      }
    }
    sent.keySet().retainAll(concerned);
  }

  private static boolean isDue(@Nullable Sent last, Sent next, long leaseNanos) {
    return last == null
        || next.nanos() - last.nanos() >= leaseNanos / RENEWALS
        || !last.grants().equals(next.grants())
        || !last.presences().equals(next.presences());
  }
}
