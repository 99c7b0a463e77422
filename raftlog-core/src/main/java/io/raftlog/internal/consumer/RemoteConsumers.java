package io.raftlog.internal.consumer;

import io.raftlog.ConsumeOptions;
import io.raftlog.NodeId;
import io.raftlog.internal.consumer.assignment.ConsumerHeartbeat;
import io.raftlog.internal.consumer.assignment.GroupMember;
import io.raftlog.internal.consumer.call.ConsumerPorts;
import io.raftlog.internal.support.ConsumerProblem;
import io.raftlog.internal.support.Nanos;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the consumers of the clients that this member serves. The member includes them in its own
 * heartbeats, and forwards their assignments. Used only by the timer's thread; any thread may call
 * {@link #liveOn}.
 *
 * <p>A remote consumer is kept for one lease after its last heartbeat, even if its connection has
 * closed, because its client may still be working. The lease always expires on the client first,
 * because the client counts it from when it sent that heartbeat. The leader may so far have seen
 * only an older heartbeat of this member. In that case this member moves the lease's start back
 * accordingly when it forwards the assignment.
 *
 * <p>After a failover, two members briefly report the same consumer. The leader trusts the newer
 * connection, so the consumer keeps its slices.
 */
final class RemoteConsumers {
  /**
   * The maximum number of remote consumers per member, because each heartbeat lists them all. One
   * principal may use half of them.
   */
  static final int MAX_CONSUMERS = 4_096;

  private record RemoteConsumer(
      ConsumerHeartbeat.Entry entry,
      ClientSession connection,
      ConsumerHeartbeat.Echo echo,
      long arrivedNanos) {
    long leaseEndNanos() {
      return arrivedNanos + entry.member().leaseNanos();
    }
  }

  /**
   * An assignment from the leader, and the time from which its lease counts: when this member sent
   * the heartbeat to which the assignment responds.
   */
  private record ReceivedAssignment(
      ConsumerHeartbeat.SliceAssignment assignment, long sinceNanos) {}

  private final ConsumerPorts ports;
  private final long session;
  private final ConsumerIndex<RemoteConsumer> remoteConsumers =
      new ConsumerIndex<>(remote -> remote.entry().member().logId());
  private final Map<Long, ReceivedAssignment> assignments = new HashMap<>();

  RemoteConsumers(ConsumerPorts ports, long session) {
    this.ports = ports;
    this.session = session;
  }

  /**
   * Decodes a client's heartbeat. Throws if the heartbeat exceeds a limit that a correct client
   * never exceeds.
   */
  static ConsumerHeartbeat decode(NodeId client, ByteBuffer bytes) {
    if (ConsumerHeartbeat.consumersOf(bytes) > Consumers.MAX_CONSUMERS) {
      throw new IllegalArgumentException("the heartbeat lists too many consumers");
    }
    ConsumerHeartbeat report = ConsumerHeartbeat.decode(client, bytes);
    for (ConsumerHeartbeat.Entry entry : report.consumers()) {
      var unused = ConsumeOptions.DEFAULT.withLease(Duration.ofNanos(entry.member().leaseNanos()));
      if (entry.status().problem().length() > ConsumerProblem.MAX_CHARS) {
        throw new IllegalArgumentException("the status of a consumer is too long");
      }
    }
    return report;
  }

  /**
   * Handles a client's heartbeat, and returns whether it does more than renew leases.
   *
   * @param before the consumers in the connection's previous heartbeat
   */
  boolean receive(
      ClientSession connection, ConsumerHeartbeat report, Set<Long> before, long nowNanos) {
    Set<Long> gone = new HashSet<>(before);
    report.consumers().forEach(entry -> gone.remove(entry.member().id()));
    boolean isNews = false;
    for (long id : gone) {
      RemoteConsumer last = remoteConsumers.get(id);
      isNews |= last != null && last.connection().equals(connection) && remove(id);
    }
    boolean hasNew =
        report.consumers().stream().anyMatch(e -> remoteConsumers.get(e.member().id()) == null);
    long capacity = hasNew ? capacityOf(connection.principal()) : 0;
    ConsumerHeartbeat.Echo echo = new ConsumerHeartbeat.Echo(report.session(), report.stampNanos());
    for (ConsumerHeartbeat.Entry entry : report.consumers()) {
      GroupMember member = entry.member();
      RemoteConsumer last = remoteConsumers.get(member.id());
      if (admits(connection, member, last, capacity)) {
        capacity -= last == null ? 1 : 0;
        ConsumerHeartbeat.Entry named = entry.of(connection.client(), connection.connectionEpoch());
        remoteConsumers.put(member.id(), new RemoteConsumer(named, connection, echo, nowNanos));
        isNews |= last == null || !last.entry().member().equals(member);
        if (last != null && last.entry().attachment() != named.attachment()) {
          // The client has reconnected, and may have used another member in between. Drop the
          // stored assignment, because forwarding its old start time would shorten the client's
          // lease.
          assignments.remove(member.id());
          isNews = true;
        }
        sendAssignment(member.id(), nowNanos);
      }
    }
    return isNews;
  }

  private long capacityOf(String principal) {
    long own =
        remoteConsumers.all().stream()
            .filter(g -> g.connection().principal().equals(principal))
            .count();
    return Math.min(MAX_CONSUMERS - remoteConsumers.all().size(), MAX_CONSUMERS / 2 - own);
  }

  private boolean admits(
      ClientSession connection, GroupMember member, @Nullable RemoteConsumer last, long capacity) {
    if (!connection.mayConsume(member.logId(), member.name())) {
      connection.rejectConsumer(
          member.id(),
          true,
          "principal \"%s\" may not consume \"%s\" on log %s; it needs the read and subscribe permissions"
              .formatted(connection.principal(), member.name(), member.logId()));
      return false;
    }
    if (last != null) {
      return last.connection().principal().equals(connection.principal())
          && last.entry().attachment() <= connection.connectionEpoch();
    }
    if (capacity <= 0) {
      connection.rejectConsumer(
          member.id(),
          false,
          "member %s rejected the consumer: consumer limit reached (%s for all clients, and half as many per principal)"
              .formatted(ports.self(), MAX_CONSUMERS));
    }
    return capacity > 0 && ports.port(member.logId()).isPresent();
  }

  /**
   * Stores an assignment if it is for a remote consumer. A changed assignment is forwarded
   * immediately, and an unchanged one in response to the client's next heartbeat.
   */
  void forwardAssignment(
      ConsumerHeartbeat.SliceAssignment assignment, long sinceNanos, long nowNanos) {
    if (remoteConsumers.get(assignment.consumer()) != null) {
      ReceivedAssignment last =
          assignments.put(assignment.consumer(), new ReceivedAssignment(assignment, sinceNanos));
      if (last == null || !last.assignment().equals(assignment)) {
        sendAssignment(assignment.consumer(), nowNanos);
      }
    }
  }

  private void sendAssignment(long id, long nowNanos) {
    RemoteConsumer remote = remoteConsumers.get(id);
    ReceivedAssignment received = assignments.get(id);
    if (remote != null && received != null) {
      long earlierNanos = Math.max(0, remote.arrivedNanos() - received.sinceNanos());
      ConsumerHeartbeat.Echo echo =
          new ConsumerHeartbeat.Echo(
              remote.echo().session(), remote.echo().stampNanos() - earlierNanos);
      remote
          .connection()
          .sendAssignment(
              new ConsumerHeartbeat(
                      session, nowNanos, echo, List.of(), List.of(received.assignment()))
                  .encode());
    }
  }

  private boolean remove(long id) {
    assignments.remove(id);
    return remoteConsumers.remove(id);
  }

  /** Removes the remote consumers whose leases have expired. */
  void expire(long nowNanos) {
    List.copyOf(remoteConsumers.all()).stream()
        .filter(remote -> nowNanos - remote.leaseEndNanos() >= 0)
        .forEach(remote -> remove(remote.entry().member().id()));
  }

  /** Returns when the next lease ends, but at most {@code latestNanos}. */
  long nextLeaseEnd(long latestNanos) {
    return remoteConsumers.all().stream()
        .mapToLong(RemoteConsumer::leaseEndNanos)
        .reduce(latestNanos, Nanos::earlier);
  }

  Stream<ConsumerHeartbeat.Entry> live() {
    return remoteConsumers.all().stream().map(RemoteConsumer::entry);
  }

  Stream<ConsumerHeartbeat.Entry> liveOn(String logId) {
    return remoteConsumers.ofLog(logId).stream().map(RemoteConsumer::entry);
  }
}
