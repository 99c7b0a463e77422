package io.raftlog.internal.handles.consume;

import io.raftlog.ConsumeOptions;
import io.raftlog.NodeId;
import io.raftlog.internal.support.ConsumerProblem;
import io.raftlog.internal.support.Nanos;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of the clients that this member serves. The member reports them as its own, and
 * passes their grants on. Owned by the timer's thread; any thread may call {@link #live}.
 *
 * <p>A guest stays for its lease after its last report, also when its connection has closed: its
 * client may still be working. The client's lease ends first. It counts from the sending of that
 * report, or from an earlier moment if the leader has last heard this member before its arrival.
 */
final class RemoteConsumers {
  /** Most guests of a member: its report lists them all. One principal may have half of them. */
  static final int MAX_GUESTS = 4_096;

  private record Guest(
      ConsumerHeartbeat.Entry entry,
      ClientSession visitor,
      ConsumerHeartbeat.Echo echo,
      long arrivedNanos) {
    long leaseEndNanos() {
      return arrivedNanos + entry.presence().leaseNanos();
    }
  }

  /** A grant, and the stamp of this member's report that it answers. */
  private record Granted(ConsumerHeartbeat.Grant grant, long sinceNanos) {}

  private final ConsumerPorts ports;
  private final long session;
  private final Map<Long, Guest> guests = new ConcurrentSkipListMap<>();
  private final Map<Long, Granted> grants = new HashMap<>();

  RemoteConsumers(ConsumerPorts ports, long session) {
    this.ports = ports;
    this.session = session;
  }

  /** Throws for a report that no client sends. */
  static ConsumerHeartbeat decode(NodeId client, ByteBuffer bytes) {
    if (ConsumerHeartbeat.consumersOf(bytes) > Consumers.MAX_CONSUMERS) {
      throw new IllegalArgumentException("the heartbeat lists too many consumers");
    }
    ConsumerHeartbeat report = ConsumerHeartbeat.decode(client, bytes);
    for (ConsumerHeartbeat.Entry entry : report.consumers()) {
      var unused =
          ConsumeOptions.DEFAULT.withLease(Duration.ofNanos(entry.presence().leaseNanos()));
      if (entry.status().problem().length() > ConsumerProblem.MAX_CHARS) {
        throw new IllegalArgumentException("the status of a consumer is too long");
      }
    }
    return report;
  }

  /**
   * Takes a client's report, and returns whether it is more than a renewal.
   *
   * @param before the consumers in the connection's previous report
   */
  boolean receive(
      ClientSession visitor, ConsumerHeartbeat report, Set<Long> before, long nowNanos) {
    Set<Long> gone = new HashSet<>(before);
    report.consumers().forEach(entry -> gone.remove(entry.presence().id()));
    boolean isNews = false;
    for (long id : gone) {
      Guest last = guests.get(id);
      isNews |= last != null && last.visitor().equals(visitor) && remove(id);
    }
    boolean hasNew =
        report.consumers().stream().anyMatch(e -> !guests.containsKey(e.presence().id()));
    long room = hasNew ? roomOf(visitor.principal()) : 0;
    ConsumerHeartbeat.Echo echo = new ConsumerHeartbeat.Echo(report.session(), report.stampNanos());
    for (ConsumerHeartbeat.Entry entry : report.consumers()) {
      GroupMember presence = entry.presence();
      Guest last = guests.get(presence.id());
      if (admits(visitor, presence, last, room)) {
        room -= last == null ? 1 : 0;
        ConsumerHeartbeat.Entry named = entry.of(visitor.client(), visitor.attachment());
        guests.put(presence.id(), new Guest(named, visitor, echo, nowNanos));
        isNews |= last == null || !last.entry().presence().equals(presence);
        if (last != null && last.entry().attachment() != named.attachment()) {
          // The client may be back from another member. The old grant would then shorten its lease.
          grants.remove(presence.id());
          isNews = true;
        }
        pass(presence.id(), nowNanos);
      }
    }
    return isNews;
  }

  private long roomOf(String principal) {
    long own =
        guests.values().stream().filter(g -> g.visitor().principal().equals(principal)).count();
    return Math.min(MAX_GUESTS - guests.size(), MAX_GUESTS / 2 - own);
  }

  private boolean admits(
      ClientSession visitor, GroupMember presence, @Nullable Guest last, long room) {
    if (!visitor.mayConsume(presence.logId(), presence.name())) {
      visitor.refuse(
          presence.id(),
          true,
          "principal \"%s\" may not consume \"%s\" on log %s; it needs the read and subscribe permissions"
              .formatted(visitor.principal(), presence.name(), presence.logId()));
      return false;
    }
    if (last != null) {
      return last.visitor().principal().equals(visitor.principal())
          && last.entry().attachment() <= visitor.attachment();
    }
    if (room <= 0) {
      visitor.refuse(
          presence.id(),
          false,
          "member %s rejected the consumer: consumer limit reached (%s for all clients, and half as many per principal)"
              .formatted(ports.self(), MAX_GUESTS));
    }
    return room > 0 && ports.port(presence.logId()).isPresent();
  }

  /** Takes a grant, if it is for a guest. The client's next report fetches an unchanged one. */
  void grant(ConsumerHeartbeat.Grant grant, long sinceNanos, long nowNanos) {
    if (guests.containsKey(grant.consumer())) {
      Granted last = grants.put(grant.consumer(), new Granted(grant, sinceNanos));
      if (last == null || !last.grant().equals(grant)) {
        pass(grant.consumer(), nowNanos);
      }
    }
  }

  private void pass(long id, long nowNanos) {
    Guest guest = guests.get(id);
    Granted granted = grants.get(id);
    if (guest != null && granted != null) {
      long earlierNanos = Math.max(0, guest.arrivedNanos() - granted.sinceNanos());
      ConsumerHeartbeat.Echo echo =
          new ConsumerHeartbeat.Echo(
              guest.echo().session(), guest.echo().stampNanos() - earlierNanos);
      guest
          .visitor()
          .grant(
              new ConsumerHeartbeat(session, nowNanos, echo, List.of(), List.of(granted.grant()))
                  .encode());
    }
  }

  private boolean remove(long id) {
    grants.remove(id);
    return guests.remove(id) != null;
  }

  /** Forgets the guests whose leases have ended. */
  void expire(long nowNanos) {
    List.copyOf(guests.values()).stream()
        .filter(guest -> nowNanos - guest.leaseEndNanos() >= 0)
        .forEach(guest -> remove(guest.entry().presence().id()));
  }

  /** When the next lease ends, unless a time is earlier. */
  long nextLeaseEnd(long latestNanos) {
    return guests.values().stream()
        .mapToLong(Guest::leaseEndNanos)
        .reduce(latestNanos, Nanos::earlier);
  }

  Stream<ConsumerHeartbeat.Entry> live() {
    return guests.values().stream().map(Guest::entry);
  }
}
