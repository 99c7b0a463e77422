package io.raftlog.internal.consumer.assignment;

import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.internal.consumer.call.ConsumerPorts;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.raft.Tenure;
import io.raftlog.internal.replica.tables.GroupMarks;
import io.raftlog.internal.support.Nanos;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the slices and renews the leases on the logs that this node leads. Used only by the
 * timer's thread.
 *
 * <p>An old owner stops before the next owner starts, even across a change of the leader:
 *
 * <ol>
 *   <li>An owner counts its lease from when it sent a heartbeat, whereas the leader counts it from
 *       the heartbeat's arrival, so the lease expires on the owner first. Each assignment names
 *       that heartbeat.
 *   <li>A leader renews leases only while a majority has recently confirmed its leadership; see
 *       {@link Tenure}.
 *   <li>A new leader does not know the leases of unreachable nodes. Until those leases are certain
 *       to have expired, it assigns a free slice only after it has heard from all nodes, including
 *       recently removed members, or from the slice's last owner. The last heartbeat of a member
 *       that closed just before the election counts too, so an orderly handover does not wait.
 * </ol>
 *
 * <p>For a sleeping log, the heartbeats between nodes confirm the leader without waking the log.
 * Each leader balances only the groups of its own logs, so two leaders never undo each other's
 * decisions.
 */
public final class Leases {
  /** A live consumer, and the node that reports it. */
  public record Reported(NodeId node, ConsumerHeartbeat.Entry entry) {
    public GroupMember member() {
      return entry.member();
    }
  }

  /**
   * The assignments for one node's consumers, and the latest start time that this leader may give
   * their leases.
   */
  public static final class Renewal {
    public final List<ConsumerHeartbeat.SliceAssignment> assignments = new ArrayList<>();
    public long latestNanos;

    Renewal(long nowNanos) {
      this.latestNanos = nowNanos;
    }
  }

  /** The result of one call of {@link #assign}, which is called a <i>round</i>. */
  public static final class Round {
    /** The nodes that must receive a heartbeat: the peers of every log that has consumers. */
    final Set<NodeId> peers = new TreeSet<>();

    /** When the next round is needed at the latest. */
    public long nextNanos;

    private final long nowNanos;
    private final Map<NodeId, Renewal> renewals = new HashMap<>();
    private final Map<Group, GroupState> groups = new HashMap<>();

    private Round(long nowNanos, long nextNanos) {
      this.nowNanos = nowNanos;
      this.nextNanos = nextNanos;
    }

    public Renewal renewalOf(NodeId node) {
      return renewals.computeIfAbsent(node, any -> new Renewal(nowNanos));
    }
  }

  /** A consumer group on a log that this node leads in a term. */
  private record Group(String logId, long term, String name) {}

  /** What this leader keeps about a {@link Group} from round to round. */
  private record GroupState(SliceAssignor assignor, SubscriptionId id, SubscriptionId pauseMark) {
    static GroupState of(Group group) {
      SubscriptionId id = SubscriptionId.of(group.name);
      return new GroupState(new SliceAssignor(), id, GroupMarks.pauseOf(id));
    }
  }

  /**
   * A log that has consumers.
   *
   * @param port null if this node does not have the log
   * @param term the term in which this node leads the log, or 0 if it is not the leader
   */
  private record Consumed(String logId, @Nullable LogPort port, long term) {}

  private final ConsumerPorts ports;
  private final Peers peers;
  private Map<Group, GroupState> groups = Map.of();

  /** The logs that had consumers in the last round, and their terms in that round. */
  private List<Consumed> logs = List.of();

  public Leases(ConsumerPorts ports, Peers peers) {
    this.ports = ports;
    this.peers = peers;
  }

  /** Whether the last round knew of any consumer. */
  public boolean hasConsumers() {
    return !logs.isEmpty();
  }

  /** Whether this node has become or ceased to be the leader of a log since the last round. */
  public boolean hasLeadershipChanged() {
    for (Consumed last : logs) {
      LogPort log = last.port;
      if (log == null || !log.briefStatus().isAlive()) {
        log = ports.port(last.logId).orElse(null);
      }
      if (termOf(log == null ? null : tenureOf(log)) != last.term) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the time limits for the leases that this leader grants. Returns null if this node is
   * not the leader, or has not caught up and so may not know the committed offsets.
   */
  private static @Nullable Tenure tenureOf(LogPort log) {
    LogStatus status = log.briefStatus();
    Tenure tenure =
        status.role() == LogStatus.Role.LEADER && status.caughtUp() ? log.tenure() : null;
    return tenure != null && tenure.term() == status.term() ? tenure : null;
  }

  private static long termOf(@Nullable Tenure tenure) {
    return tenure == null ? 0 : tenure.term();
  }

  /** Assigns the slices of all groups, given the live consumers and the next renewal's time. */
  public Round assign(List<Reported> consumers, long nowNanos, long nextRenewalNanos) {
    InstanceLoads loads =
        new InstanceLoads(
            consumers.stream()
                .collect(
                    Collectors.toMap(
                        each -> each.member().id(), each -> each.entry.status().node())));
    groups.values().forEach(group -> group.assignor.beginRound(loads));
    Round round = new Round(nowNanos, nextRenewalNanos);
    List<Consumed> nextLogs = new ArrayList<>();
    groupBy(consumers, GroupMember::logId)
        .forEach(
            (logId, ofLog) -> {
              LogPort log = ports.port(logId).orElse(null);
              Tenure tenure = log == null ? null : tenureOf(log);
              nextLogs.add(new Consumed(logId, log, termOf(tenure)));
              if (log != null) {
                round.peers.addAll(log.peers());
              }
              if (log != null && tenure != null) {
                groupBy(ofLog, GroupMember::name)
                    .values()
                    .forEach(group -> assignGroup(log, tenure, group, round));
              }
            });
    logs = nextLogs;
    groups = round.groups;
    return round;
  }

  private static Map<String, List<Reported>> groupBy(
      List<Reported> consumers, Function<GroupMember, String> key) {
    return consumers.stream()
        .collect(
            Collectors.groupingBy(
                each -> key.apply(each.member()), TreeMap::new, Collectors.toList()));
  }

  private void assignGroup(LogPort log, Tenure tenure, List<Reported> consumers, Round round) {
    List<GroupMember> live = consumers.stream().map(Reported::member).toList();
    Group group = new Group(log.logId(), tenure.term(), live.get(0).name());
    GroupState known = groups.get(group);
    GroupState state = known == null ? GroupState.of(group) : known;
    round.groups.put(group, state);
    SliceAssignor assignor = state.assignor;

    long leaseNanos = live.stream().mapToLong(GroupMember::leaseNanos).max().orElseThrow();
    boolean knowsAll = knowsAllLeases(log, tenure, leaseNanos, round);
    if (!knowsAll) {
      consumers.stream()
          .filter(each -> hasAnswered(each.node, tenure))
          .forEach(each -> assignor.accountFor(each.member()));
    }
    SliceAssignor.Shares shares =
        log.positions().get(state.pauseMark) != null
            ? new SliceAssignor.Shares()
            : assignor.assign(
                live,
                slices -> log.positions().get(state.id.slice(0, slices)) != null,
                knowsAll,
                round.nowNanos);

    if (round.nowNanos - tenure.renewableUntilNanos() >= leaseNanos / 2) {
      // A majority has not confirmed this leader recently, so the lease would be short. Skip the
      // renewal, because all leases in a heartbeat share one start time, and those on other logs
      // would be shortened too. Retry at the next tick.
      round.nextNanos = round.nowNanos;
      return;
    }
    for (Reported each : consumers) {
      Renewal renewal = round.renewalOf(each.node);
      renewal.latestNanos = Nanos.earlier(renewal.latestNanos, tenure.renewableUntilNanos());
      renewal.assignments.add(
          new ConsumerHeartbeat.SliceAssignment(
              each.member().id(), tenure.term(), shares.of(each.member())));
    }
  }

  /**
   * Whether this leader knows every lease that an earlier leader granted and that may still be
   * valid.
   */
  private boolean knowsAllLeases(LogPort log, Tenure tenure, long leaseNanos, Round round) {
    long expiryNanos = tenure.inheritedUntilNanos() + leaseNanos;
    if (round.nowNanos - expiryNanos >= 0) {
      return true;
    }
    List<NodeId> silent =
        log.peersSince(tenure.electedNanos() - leaseNanos - Timings.REMOVAL_NANOS).stream()
            .filter(peer -> !hasAnswered(peer, tenure))
            .toList();
    if (silent.isEmpty()) {
      return true;
    }
    silent.forEach(peer -> peers.requestAnswer(peer, tenure.electedNanos(), round.nowNanos));
    round.nextNanos = Nanos.earlier(round.nextNanos, expiryNanos);
    return false;
  }

  /**
   * Whether a node has reported its consumers since this leader was elected. A node that closed
   * just before the election, such as the previous leader, also counts, because it has reported its
   * final state. A node that closed earlier does not count, because it may have restarted and
   * received a lease since.
   */
  private boolean hasAnswered(NodeId node, Tenure tenure) {
    return node.equals(ports.self())
        || peers.hasAnsweredSince(node, tenure.electedNanos())
        || peers.hasClosedSince(node, tenure.electedNanos() - 2 * Timings.WRITE_NANOS);
  }
}
