package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.RaftMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A simulated network that can delay, reorder, drop, duplicate and hold back messages. */
final class Network {
  private record Link(NodeId from, NodeId to) {}

  private record Packet(long dueNanos, long order, Envelope envelope) {}

  private final SeededRandom random;
  private final PriorityQueue<Packet> packets =
      new PriorityQueue<>(
          (a, b) ->
              a.dueNanos() != b.dueNanos()
                  ? Long.compare(a.dueNanos(), b.dueNanos())
                  : Long.compare(a.order(), b.order()));
  private final Set<Link> cut = new HashSet<>();
  private final Map<Link, Long> lastDue = new HashMap<>();
  private final Map<NodeId, Long> farNanos = new HashMap<>();
  private final List<Envelope> held = new ArrayList<>();
  private Predicate<Envelope> holds = e -> false;
  private Predicate<Envelope> drops = e -> false;
  private Consumer<Envelope> tap = e -> {};
  private long minDelayNanos = CoreCluster.millis(1);
  private long maxDelayNanos = CoreCluster.millis(1);
  private int lossPercent;
  private int duplicationPercent;
  private boolean inOrder = true;
  private long order;
  private int sent;

  Network(SeededRandom random) {
    this.random = random;
  }

  void send(Envelope envelope, long nowNanos) {
    sent++;
    tap.accept(envelope);
    if (holds.test(envelope)) {
      held.add(envelope);
      return;
    }
    if (isCut(envelope) || drops.test(envelope) || random.percent(lossPercent)) {
      return;
    }
    transmit(envelope, nowNanos);
    if (random.percent(duplicationPercent)) {
      transmit(envelope, nowNanos);
    }
  }

  private void transmit(Envelope envelope, long nowNanos) {
    long due = nowNanos + random.between(minDelayNanos, maxDelayNanos);
    due += farNanos.getOrDefault(envelope.from(), 0L) + farNanos.getOrDefault(envelope.to(), 0L);
    if (inOrder) {
      due = Math.max(due, lastDue.getOrDefault(link(envelope), due));
      lastDue.put(link(envelope), due);
    }
    packets.add(new Packet(due, order++, envelope));
  }

  /** When the next message arrives, on the cluster's clock. */
  long dueNanos() {
    Packet next = packets.peek();
    return next == null ? Long.MAX_VALUE : next.dueNanos();
  }

  /** Removes and returns the next message. The caller must check whether its link has been cut. */
  Envelope next() {
    return packets.remove().envelope();
  }

  /** Returns whether a message's link is cut, which also drops messages already in flight. */
  boolean isCut(Envelope envelope) {
    return cut.contains(link(envelope));
  }

  private static Link link(Envelope envelope) {
    return new Link(envelope.from(), envelope.to());
  }

  /** Passes every later message to the listener, including messages that are then dropped. */
  void tap(Consumer<Envelope> listener) {
    tap = listener;
  }

  int sent() {
    return sent;
  }

  Network delayMillis(long min, long max) {
    minDelayNanos = CoreCluster.millis(min);
    maxDelayNanos = CoreCluster.millis(max);
    return this;
  }

  Network delayMicros(long min, long max) {
    minDelayNanos = min * 1_000;
    maxDelayNanos = max * 1_000;
    return this;
  }

  /** Adds latency to every message from or to a node. */
  void farAway(String node, long millis) {
    farNanos.put(new NodeId(node), CoreCluster.millis(millis));
  }

  void loss(int percent) {
    lossPercent = percent;
  }

  void duplication(int percent) {
    duplicationPercent = percent;
  }

  void reorder(boolean allowed) {
    inOrder = !allowed;
  }

  /** Drops messages in one direction, including messages already in flight. */
  void cut(String from, String to) {
    cut.add(new Link(new NodeId(from), new NodeId(to)));
  }

  void cutBoth(String a, String b) {
    cut(a, b);
    cut(b, a);
  }

  void mend(String from, String to) {
    cut.remove(new Link(new NodeId(from), new NodeId(to)));
  }

  void mendBoth(String a, String b) {
    mend(a, b);
    mend(b, a);
  }

  /** Restores all links and stops dropping messages. Held messages are not released. */
  void heal() {
    cut.clear();
    drops = e -> false;
    lossPercent = 0;
  }

  /** Drops all later messages that match the predicate. */
  void drop(Predicate<Envelope> which) {
    drops = which;
  }

  void drop(RaftMessage.Kind kind) {
    drop(e -> e.message().kind() == kind);
  }

  /** Holds back all later messages that match the predicate. */
  void hold(Predicate<Envelope> which) {
    holds = which;
  }

  void hold(RaftMessage.Kind kind) {
    hold(e -> e.message().kind() == kind);
  }

  /** Removes and returns the held messages. */
  List<Envelope> takeHeld() {
    List<Envelope> taken = List.copyOf(held);
    held.clear();
    return taken;
  }

  int heldCount() {
    return held.size();
  }

  /** Sends the held messages, and stops holding messages back. */
  void release(long nowNanos) {
    holds = e -> false;
    for (Envelope envelope : takeHeld()) {
      transmit(envelope, nowNanos);
    }
  }

  /** Drops all in-flight and held messages. */
  void clear() {
    packets.clear();
    held.clear();
  }
}
