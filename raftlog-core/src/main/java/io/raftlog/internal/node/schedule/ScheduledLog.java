package io.raftlog.internal.node.schedule;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.raft.Role;
import io.raftlog.internal.raft.Tenure;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.SleepPolicy;
import io.raftlog.internal.shared.RateLimit;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs one replica, and lets it sleep while it is idle. A sleeping replica sends no Raft
 * heartbeats, and relies on the heartbeats between nodes instead. Used only by the event loop,
 * except for {@link #receive}.
 *
 * <p>A replica that has been idle for a while has a <i>token</i>: a hash of its log's id, its term
 * and its commit index. Node-level heartbeats carry a leader's token to its peers, and a follower's
 * token to its leader. A replica sleeps as long as it receives its own token back from those nodes.
 * Anything that changes or stops a replica withdraws its token, which wakes the replicas on the
 * other nodes.
 *
 * <p>A replica is idle when its entries are durable and committed, its membership is stable, and it
 * knows of no full disk. A leader may also sleep while a minority of its followers is down. The
 * shared heartbeat transmits the tokens only when they change. These events affect a sleeping
 * replica:
 *
 * <ul>
 *   <li>An append, a read or a message arrives: The replica runs immediately, without an extra
 *       round trip.
 *   <li>A replica stops or changes its term: Its token disappears, which wakes its peers.
 *   <li>The members' lowest feature level changes: The leader sends its own heartbeats until each
 *       running follower has responded.
 *   <li>A node stops responding: The replicas wake. Their election timeouts count from the last
 *       heartbeat that confirmed their token.
 *   <li>A link works in only one direction: The node that receives nothing withdraws its tokens, so
 *       both sides wake.
 *   <li>A disk becomes full: All replicas on that node wake. At other times, 16 logs refresh their
 *       free disk space with each heartbeat.
 *   <li>The log has a retention age: The leader wakes to check it 256 times per retention period,
 *       but at most once per election timeout.
 *   <li>Nothing happens: The replica runs once every 120 election timeouts. Log time advances
 *       during sleep.
 * </ul>
 */
public final class ScheduledLog {
  /**
   * For this many election timeouts after a log has changed, its replica sleeps at most one
   * election timeout at a time, because the change may make a trim due.
   */
  private static final int SETTLING_TIMEOUTS = 2;

  private static final int EVACUATION_TIMEOUTS = 10;
  private static final long NONE = 0;

  final Slot slot;
  final Replica replica;
  final SleepPolicy sleepPolicy;
  final RaftCore core;

  /**
   * The token by which a node announces that it has deliberately given up this log's leadership.
   */
  final long yieldToken;

  private final PeerLinks links;

  long deadlineNanos;
  Timers.@Nullable Timer timer;
  volatile boolean isAsleep;
  boolean isRemoved;

  /**
   * Whether the replica's only timer is its election timeout, as of the last call of {@link #run}.
   */
  volatile boolean awaitsElection;

  /** Whether the replica is in the scheduler's queue of deferred timers. */
  boolean isDeferred;

  /**
   * The log's leader as of the last call of {@link #run}. Null if it is unknown, or leaders are not
   * balanced.
   */
  @Nullable NodeId leader;

  /**
   * When the leader last changed. After a transfer attempt, this is set to a future time, to delay
   * the next attempt.
   */
  long placedNanos;

  /**
   * Limits the attempts to transfer this log's leadership after a network link has failed, because
   * each attempt delays appends.
   */
  private final RateLimit evacuations;

  private List<NodeId> peers = List.of();
  private boolean hasYielded;
  private long state = NONE;
  private long stateNanos;
  private long token = NONE;

  /** The links on which {@link #token} is sent. */
  private List<PeerLink> partners = List.of();

  /** The value of {@link PeerLinks#runningNanos} when the replica last fell asleep. */
  private long ranNanos;

  ScheduledLog(Slot slot, Replica replica, PeerLinks links) {
    this.slot = slot;
    this.replica = replica;
    this.links = links;
    this.sleepPolicy = replica.sleepPolicy();
    this.core = sleepPolicy.core();
    this.evacuations = new RateLimit(EVACUATION_TIMEOUTS * core.config().electionTimeoutNanos());
    this.yieldToken =
        replica.config().storageId().chars().asLongStream().reduce(0, ScheduledLog::mix);
  }

  /**
   * Mixes a value into a hash, with one step of SplitMix64. All nodes must use the same function,
   * because a log sleeps only if its replicas compute the same token.
   */
  private static long mix(long hash, long value) {
    long z = hash + value + 0x9e3779b97f4a7c15L;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  /** See {@link Replica#receive}. Any thread may call this. */
  public void receive(Envelope envelope, List<ByteBuffer> body) {
    replica.receive(envelope, body);
    if (isAsleep || awaitsElection) {
      // Wake the replica even for a message that is not urgent, because no heartbeat timer will run
      // it soon.
      slot.wakeUp();
    }
  }

  boolean isApplicationLog() {
    return replica.config().isApplicationLog();
  }

  void run(long nowNanos) {
    if (isAsleep) {
      isAsleep = false;
      sleepPolicy.slept(links.runningNanos(nowNanos) - ranNanos);
    }
    applyNodeHeartbeats(nowNanos);
    replica.doWork(nowNanos);
    publish(nowNanos);
    awaitsElection = links.hasManyLogs && sleepPolicy.awaitsOnlyAnElection();
    long sleepNanos =
        token != NONE && applyNodeHeartbeats(nowNanos)
            ? sleepPolicy.longestSleepNanos(nowNanos)
            : 0;
    if (sleepNanos > 0) {
      isAsleep = true;
      ranNanos = links.runningNanos(nowNanos);
      long timeout = core.config().electionTimeoutNanos();
      boolean isRecent = nowNanos - stateNanos < SETTLING_TIMEOUTS * timeout;
      deadlineNanos = nowNanos + (isRecent ? Math.min(sleepNanos, timeout) : sleepNanos);
    } else {
      deadlineNanos =
          awaitsElection ? core.nextDeadlineNanos() : replica.nextDeadlineNanos(nowNanos);
    }
  }

  /**
   * Reports each node-level heartbeat that carries this log's token to the Raft core, as if it were
   * a Raft heartbeat from that peer. Returns true if no peer needs this log's own Raft heartbeats.
   * A leader also need not send heartbeats to a node that has been down for an election timeout: if
   * the leader needed that node for its quorum, it would already have stepped down.
   */
  boolean applyNodeHeartbeats(long nowNanos) {
    boolean isCovered = true;
    for (PeerLink link : partners) {
      if (link.hasPeerToken(token)) {
        isCovered &=
            sleepPolicy.applyNodeHeartbeat(
                link.peer, link.heardNanos, link.confirmedNanos, nowNanos);
      } else {
        isCovered &=
            leads()
                && !link.isAlive
                && !core.role()
                    .hasHeard(link.peer, nowNanos - core.config().electionTimeoutNanos());
      }
    }
    return isCovered;
  }

  /**
   * Uses node-level heartbeats to confirm that a sleeping leader is still the leader, without
   * running its replica.
   */
  void refreshTenure(long nowNanos) {
    if (isAsleep && leads()) {
      applyNodeHeartbeats(nowNanos);
      replica.tenure().refresh(nowNanos);
    }
  }

  /**
   * Whether to attempt now to transfer this log's leadership because a network link has failed.
   * Attempts are rate-limited, and this node's own election counts as an attempt, so that
   * leadership does not bounce between two nodes.
   */
  boolean tryEvacuate(long nowNanos) {
    Tenure tenure = core.tenure(nowNanos);
    return tenure != null
        && nowNanos - tenure.electedNanos()
            >= EVACUATION_TIMEOUTS * core.config().electionTimeoutNanos()
        && evacuations.isDue(nowNanos);
  }

  boolean leads() {
    return core.role().kind() == Role.Kind.LEADER;
  }

  /** Updates the peer links with the replica's current peers, leader and token. */
  private void publish(long nowNanos) {
    boolean isLinked = links.hasSeveralLogs() && !isRemoved && sleepPolicy.usesNodeHeartbeats();
    link(isLinked ? core.peers() : List.of(), core.hasYielded());
    NodeId current = isLinked && links.hasManyLogs ? core.role().leader() : null;
    if (!Objects.equals(current, leader)) {
      leader = current;
      placedNanos = nowNanos;
      links.hasPlacementChanged = true;
    }
    links.hasPlacementChanged |= isLinked && core.isChangingMembers();
    long next = current != null && sleepPolicy.isQuiescent(nowNanos) ? hashOfState() : NONE;
    if (next != state) {
      withdraw();
      state = next;
      stateNanos = nowNanos;
    } else if (current != null
        && token != state
        && nowNanos - stateNanos >= core.config().heartbeatNanos() / 2) {
      partners = (leads() ? peers : List.of(current)).stream().map(links::to).toList();
      token = state;
      partners.forEach(link -> link.advertise(token, this));
    }
  }

  private long hashOfState() {
    return mix(
        mix(mix(yieldToken, core.hardState().formation().getLeastSignificantBits()), core.term()),
        core.commitIndex());
  }

  private void link(List<NodeId> newPeers, boolean yielded) {
    if (yielded == hasYielded && newPeers.equals(peers)) {
      return;
    }
    withdraw();
    for (NodeId peer : peers) {
      links.to(peer).logs--;
      links.to(peer).withdraw(yieldToken);
    }
    peers = newPeers;
    hasYielded = yielded;
    for (NodeId peer : peers) {
      links.to(peer).logs++;
      if (yielded) {
        links.to(peer).advertise(yieldToken, this);
      }
    }
  }

  private void withdraw() {
    for (PeerLink link : partners) {
      link.withdraw(token);
    }
    partners = List.of();
    token = NONE;
  }

  /**
   * Wakes the replica, because a peer no longer sends its token. The replica's timers count from
   * the last heartbeat that had the token.
   */
  void onWithdrawn(PeerLink link, long withdrawn) {
    if (withdrawn == token) {
      sleepPolicy.applyNodeHeartbeat(
          link.peer, link.heardNanos, link.confirmedNanos, link.heardNanos);
      slot.enqueue();
    }
  }
}
