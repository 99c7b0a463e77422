package io.raftlog.internal.node.schedule;

import io.raftlog.NodeId;
import io.raftlog.internal.core.RaftCore;
import io.raftlog.internal.core.Role;
import io.raftlog.internal.core.Tenure;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.SleepPolicy;
import io.raftlog.internal.support.RateLimit;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs one replica, and lets it sleep. Owned by the loop thread, except {@link #receive}.
 *
 * <p>A replica that has been settled for a while has a token: a hash of its log, term and last
 * index. A leader shows it to the nodes of its peers, a follower to that of its leader. A replica
 * sleeps while these nodes show the same token. Whatever changes or stops a replica withdraws its
 * token, and so wakes the other side.
 */
public final class ScheduledLog {
  /**
   * For this many election timeouts after a change, a sleep lasts one at most: a trim may be due.
   */
  private static final int SETTLING_TIMEOUTS = 2;

  private static final int EVACUATION_TIMEOUTS = 10;
  private static final long NONE = 0;

  final Slot slot;
  final Replica replica;
  final SleepPolicy sleepPolicy;
  final RaftCore core;

  /** The token that says that a node has given this log's leadership away for a lasting reason. */
  final long yieldToken;

  private final PeerLinks links;

  long deadlineNanos;
  Timers.@Nullable Timer timer;
  volatile boolean isAsleep;
  boolean isRemoved;

  /** Whether its only timer is that of an election, as of the last round. */
  volatile boolean awaitsElection;

  /** Whether it is in the scheduler's queue of timers that can wait. */
  boolean isDeferred;

  /** As of the last round; also null while leaders are not balanced. */
  @Nullable NodeId leader;

  /** When the leader last changed, or a transfer may be tried again. */
  long placedNanos;

  /** Limits the attempts to move this log away from a failed link; each attempt delays appends. */
  private final RateLimit evacuations;

  private List<NodeId> peers = List.of();
  private boolean hasYielded;
  private long state = NONE;
  private long stateNanos;
  private long token = NONE;

  /** The links that show {@link #token}. */
  private List<PeerLink> partners = List.of();

  /** {@link PeerLinks#runningNanos} at the last round. */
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

  /** One step of SplitMix64. All nodes must compute the same tokens, or their logs stay awake. */
  private static long mix(long hash, long value) {
    long z = hash + value + 0x9e3779b97f4a7c15L;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  /** See {@link Replica#receive}; any thread. */
  public void receive(Envelope envelope, List<ByteBuffer> body) {
    replica.receive(envelope, body);
    if (isAsleep || awaitsElection) {
      slot.wakeUp(); // also for a deferrable message
    }
  }

  boolean isOfUser() {
    return replica.config().isOfUser();
  }

  void run(long nowNanos) {
    if (isAsleep) {
      isAsleep = false;
      sleepPolicy.slept(links.runningNanos(nowNanos) - ranNanos);
    }
    vouch(nowNanos);
    replica.doWork(nowNanos);
    publish(nowNanos);
    awaitsElection = links.hasManyLogs && sleepPolicy.awaitsOnlyAnElection();
    long sleepNanos =
        token != NONE && vouch(nowNanos) ? sleepPolicy.longestSleepNanos(nowNanos) : 0;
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
   * Tells the core what the partners' nodes have said. Returns whether no partner needs this log's
   * heartbeats. A node that is down needs none; a leader without a quorum has stepped down by then.
   */
  boolean vouch(long nowNanos) {
    boolean isCovered = true;
    for (PeerLink link : partners) {
      if (link.hasSaid(token)) {
        isCovered &= sleepPolicy.vouch(link.peer, link.heardNanos, link.confirmedNanos, nowNanos);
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

  /** Lets the heartbeats between nodes confirm a sleeping leader, without running its replica. */
  void refreshTenure(long nowNanos) {
    if (isAsleep && leads()) {
      vouch(nowNanos);
      replica.tenure().refresh(nowNanos);
    }
  }

  /** The election counts as an attempt, so that leadership does not bounce between two nodes. */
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

  /** Brings the links up to date with the replica. */
  private void publish(long nowNanos) {
    boolean isLinked = links.hasSeveralLogs() && !isRemoved && sleepPolicy.usesNodeHeartbeats();
    link(isLinked ? core.peers() : List.of(), core.hasYielded());
    NodeId present = isLinked && links.hasManyLogs ? core.role().leader() : null;
    if (!Objects.equals(present, leader)) {
      leader = present;
      placedNanos = nowNanos;
      links.hasPlacementChanged = true;
    }
    links.hasPlacementChanged |= isLinked && core.isChangingMembers();
    long next = present != null && sleepPolicy.isSettled(nowNanos) ? hashOfState() : NONE;
    if (next != state) {
      withdraw();
      state = next;
      stateNanos = nowNanos;
    } else if (present != null
        && token != state
        && nowNanos - stateNanos >= core.config().heartbeatNanos() / 2) {
      partners = (leads() ? peers : List.of(present)).stream().map(links::to).toList();
      token = state;
      partners.forEach(link -> link.show(token, this));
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
        links.to(peer).show(yieldToken, this);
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
   * Wakes the replica, because a node no longer shows a token. Its timers run from the last time
   * that it did.
   */
  void onWithdrawn(PeerLink link, long withdrawn) {
    if (withdrawn == token) {
      sleepPolicy.vouch(link.peer, link.heardNanos, link.confirmedNanos, link.heardNanos);
      slot.enqueue();
    }
  }
}
