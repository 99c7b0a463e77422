package io.raftlog.internal.consumer.assignment;

import io.raftlog.NodeId;
import io.raftlog.internal.consumer.call.ConsumerPorts;
import io.raftlog.internal.support.Nanos;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges {@link ConsumerHeartbeat}s with the other nodes, and keeps each node's last heartbeat.
 * Every heartbeat carries an <i>echo</i>, which identifies the last heartbeat that its sender has
 * received from its receiver. Used only by the timer's thread; any thread may call {@link
 * #forEachLiveOn}.
 */
public final class Peers {
  /** A heartbeat, and when it arrived. Thread-safe. */
  private static final class Heard {
    final ConsumerHeartbeat heartbeat;
    final long nanos;

    /** The heartbeat's consumers by log. Built on first use, because only a status needs it. */
    private volatile @Nullable Map<String, List<ConsumerHeartbeat.Entry>> byLog;

    Heard(ConsumerHeartbeat heartbeat, long nanos) {
      this.heartbeat = heartbeat;
      this.nanos = nanos;
    }

    boolean isLive(ConsumerHeartbeat.Entry entry, long nowNanos) {
      return nowNanos - nanos < entry.member().leaseNanos();
    }

    Stream<ConsumerHeartbeat.Entry> live(long nowNanos) {
      return heartbeat.consumers().stream().filter(entry -> isLive(entry, nowNanos));
    }

    List<ConsumerHeartbeat.Entry> on(String logId) {
      Map<String, List<ConsumerHeartbeat.Entry>> known = byLog;
      if (known == null) {
        known =
            heartbeat.consumers().stream()
                .collect(Collectors.groupingBy(entry -> entry.member().logId()));
        byLog = known;
      }
      return known.getOrDefault(logId, List.of());
    }
  }

  /**
   * The parts of a consumer's report whose changes the leader must learn without delay: the
   * consumer's state, and its client's connection epoch.
   */
  private record MemberState(GroupMember member, long attachment) {}

  private record Sent(
      List<MemberState> states, List<ConsumerHeartbeat.SliceAssignment> assignments) {}

  private final ConsumerPorts ports;
  private final Runnable onChange;
  private final long session;
  private boolean isClosed;
  private final Map<NodeId, Heard> lastHeartbeats = new ConcurrentSkipListMap<>();

  /**
   * For each peer that has restarted, its last heartbeat before the restart. It is kept because the
   * consumers of that peer's clients still have valid leases.
   */
  private final Map<NodeId, Heard> beforeRestart = new ConcurrentSkipListMap<>();

  private final Map<NodeId, Sent> sent = new HashMap<>();

  /**
   * Peers that have just started, or have not received any heartbeat from this node. They are sent
   * a heartbeat immediately.
   */
  private final Set<NodeId> unanswered = new TreeSet<>();

  /** When each peer was last asked for an immediate heartbeat. */
  private final Map<NodeId, Long> askedNanos = new HashMap<>();

  /** The peers that the next round asks for an immediate heartbeat. */
  private final Set<NodeId> peersToPoll = new HashSet<>();

  /**
   * Creates the instance. {@code onChange} runs for each heartbeat that does more than renew
   * leases.
   */
  public Peers(ConsumerPorts ports, Runnable onChange) {
    this.onChange = onChange;
    this.ports = ports;
    this.session = ports.nonce();
  }

  /**
   * Stores a peer's heartbeat, and returns whether the assignments in it may be used. Returns false
   * if the heartbeat arrived out of order, or does not echo a heartbeat that this node has sent
   * since it started.
   */
  public boolean receive(NodeId from, ConsumerHeartbeat heartbeat, long nowNanos) {
    Heard last = lastHeartbeats.get(from);
    boolean isKnown = last != null && last.heartbeat.session() == heartbeat.session();
    if (last != null && isKnown && heartbeat.stampNanos() - last.heartbeat.stampNanos() < 0) {
      return false;
    }
    if (last != null && !isKnown && last.live(nowNanos).anyMatch(Peers::isOfClient)) {
      beforeRestart.put(from, last);
    }
    Long asked = askedNanos.get(from);
    boolean wasAwaited = asked != null && !hasAnsweredSince(from, asked);
    lastHeartbeats.put(from, new Heard(heartbeat, nowNanos));
    boolean knowsUs = heartbeat.echo().session() == session;
    if (!isKnown || !knowsUs) {
      unanswered.add(from);
    }
    if (last == null
        || !isKnown
        || !knowsUs
        || wasAwaited
        || heartbeat.isLast()
        || !states(last.live(nowNanos)).equals(states(heartbeat.consumers().stream()))) {
      onChange.run();
    }
    return knowsUs;
  }

  private static List<MemberState> states(Stream<ConsumerHeartbeat.Entry> entries) {
    return entries.map(entry -> new MemberState(entry.member(), entry.attachment())).toList();
  }

  /**
   * Returns when the next lease of another node's consumer ends, but at most {@code latestNanos}.
   */
  public long nextLeaseEnd(long nowNanos, long latestNanos) {
    beforeRestart.values().removeIf(last -> last.live(nowNanos).findAny().isEmpty());
    return Stream.concat(lastHeartbeats.values().stream(), beforeRestart.values().stream())
        .flatMapToLong(
            last ->
                last.live(nowNanos).mapToLong(entry -> last.nanos + entry.member().leaseNanos()))
        .reduce(latestNanos, Nanos::earlier);
  }

  public long session() {
    return session;
  }

  /**
   * Whether a peer's last heartbeat echoes a heartbeat that this node sent at or after {@code
   * sinceNanos}. That proves that the peer's report is at least that recent.
   */
  boolean hasAnsweredSince(NodeId peer, long sinceNanos) {
    Heard last = lastHeartbeats.get(peer);
    return last != null
        && last.heartbeat.echo().session() == session
        && last.heartbeat.echo().stampNanos() - sinceNanos >= 0;
  }

  /**
   * Whether a peer announced its close at or after {@code sinceNanos}, and has sent no heartbeat
   * since.
   */
  boolean hasClosedSince(NodeId peer, long sinceNanos) {
    Heard last = lastHeartbeats.get(peer);
    return last != null && last.heartbeat.isLast() && last.nanos - sinceNanos >= 0;
  }

  /** Marks the heartbeats of the next round as this node's last. */
  public void close() {
    isClosed = true;
  }

  /**
   * Asks a peer in this round for an immediate heartbeat, unless it was asked since {@code
   * sinceNanos}.
   */
  void requestAnswer(NodeId peer, long sinceNanos, long nowNanos) {
    Long asked = askedNanos.get(peer);
    if (asked == null || asked - sinceNanos < 0) {
      askedNanos.put(peer, nowNanos);
      peersToPoll.add(peer);
    }
  }

  /** Calls an action for each consumer of another node whose lease has not expired. */
  public void forEachLive(long nowNanos, BiConsumer<NodeId, ConsumerHeartbeat.Entry> action) {
    visitLive(last -> last.heartbeat.consumers(), nowNanos, action);
  }

  /** Like {@link #forEachLive}, but visits only the consumers of one log. */
  public void forEachLiveOn(
      String logId, long nowNanos, BiConsumer<NodeId, ConsumerHeartbeat.Entry> action) {
    visitLive(last -> last.on(logId), nowNanos, action);
  }

  private void visitLive(
      Function<Heard, List<ConsumerHeartbeat.Entry>> select,
      long nowNanos,
      BiConsumer<NodeId, ConsumerHeartbeat.Entry> action) {
    lastHeartbeats.forEach(
        (node, last) -> {
          for (ConsumerHeartbeat.Entry entry : select.apply(last)) {
            if (last.isLive(entry, nowNanos)) {
              action.accept(node, entry);
            }
          }
        });
    beforeRestart.forEach(
        (node, last) ->
            select.apply(last).stream()
                .filter(entry -> isOfClient(entry) && last.isLive(entry, nowNanos))
                .forEach(entry -> action.accept(node, entry)));
  }

  private static boolean isOfClient(ConsumerHeartbeat.Entry entry) {
    return entry.attachment() != 0;
  }

  /** Sends a heartbeat to each peer for which something has changed, or to all for a renewal. */
  public void send(
      Leases.Round round, List<ConsumerHeartbeat.Entry> own, boolean isRenewal, long nowNanos) {
    List<MemberState> states = states(own.stream());
    Set<NodeId> all = new TreeSet<>(round.peers);
    all.addAll(unanswered);
    // Include the previous recipients, so that they learn when the last consumer is gone.
    all.addAll(sent.keySet());
    if (isClosed) {
      // Announce the close to every known node, so that the next leader does not wait for this
      // node.
      all.addAll(lastHeartbeats.keySet());
    }
    for (NodeId peer : all) {
      Leases.Renewal renewal = round.renewalOf(peer);
      Sent next = new Sent(states, renewal.assignments);
      boolean asks = peersToPoll.remove(peer) && lastHeartbeats.containsKey(peer);
      if (asks) {
        // Request a response by sending a heartbeat without an echo, to which every version
        // responds immediately.
        send(peer, ConsumerHeartbeat.Echo.NONE, own, List.of(), nowNanos);
      }
      if (unanswered.remove(peer)
          || asks
          || isClosed
          || isRenewal
          || !next.equals(sent.get(peer))) {
        send(peer, echoOf(peer, renewal), own, next.assignments, nowNanos);
        sent.put(peer, next);
      }
    }
    sent.keySet().retainAll(round.peers);
  }

  /**
   * Returns the echo for a peer's last heartbeat. The peer counts its leases from the echoed
   * timestamp, so the timestamp is moved back when the leases must be shorter.
   */
  private ConsumerHeartbeat.Echo echoOf(NodeId peer, Leases.Renewal renewal) {
    Heard last = lastHeartbeats.get(peer);
    return last == null
        ? ConsumerHeartbeat.Echo.NONE
        : new ConsumerHeartbeat.Echo(
            last.heartbeat.session(),
            last.heartbeat.stampNanos() - Math.max(0, last.nanos - renewal.latestNanos));
  }

  private void send(
      NodeId peer,
      ConsumerHeartbeat.Echo echo,
      List<ConsumerHeartbeat.Entry> own,
      List<ConsumerHeartbeat.SliceAssignment> assignments,
      long nowNanos) {
    ConsumerHeartbeat heartbeat =
        new ConsumerHeartbeat(session, nowNanos, echo, own, assignments, isClosed);
    ports.send(peer, heartbeat.encode());
  }
}
