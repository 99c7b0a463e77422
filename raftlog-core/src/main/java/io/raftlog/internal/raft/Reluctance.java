package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.raft.state.CoreConfig;
import org.jspecify.annotations.Nullable;

/**
 * Keeps leadership away from a <i>reluctant</i> replica: one whose node is configured with {@code
 * leadsOnlyIfItMust}. This class only delays elections and chooses transfer targets, so safety
 * never depends on it. Owned by the loop thread.
 *
 * <ol>
 *   <li>A reluctant replica that has won its pre-vote waits until all other replicas have had time
 *       to start an election.
 *   <li>Its append responses say that it is reluctant, so a leader chooses it last as a transfer
 *       target.
 *   <li>As the leader, it <i>hands back</i>: it transfers leadership to a voter that is not
 *       reluctant, once one has caught up. Reluctant replicas therefore never pass leadership among
 *       themselves.
 *   <li>It does not hand back if the application named it as the target of a transfer.
 *   <li>It does not soon hand back to the same voter again, because that voter may be in a crash
 *       loop. Each crash of a leader stops all appends until the next election.
 * </ol>
 *
 * <p>The wait follows the pre-vote, because only then does the replica know that an election is
 * possible for the others.
 *
 * <p>The flag travels in append responses, because nodes with one or two logs do not use the shared
 * heartbeat. A priority in the membership would need a feature level, and a membership change for
 * each new value.
 */
final class Reluctance {
  /**
   * How long a reluctant replica waits before it becomes a candidate, in election timeouts. Every
   * other replica's election timer expires within this time.
   */
  private static final int TURN_TIMEOUTS = 2;

  /**
   * How long a completed wait stays valid, in election timeouts. After that, the replica must wait
   * again before it becomes a candidate, because other voters may have come back since.
   */
  private static final int OUTDATED_TIMEOUTS = 6;

  /**
   * The maximum number of times that the backoff after a failed leadership transfer is doubled. The
   * longest backoff is 128 election timeouts.
   */
  private static final int MAX_DOUBLINGS = 7;

  /** The minimum time between two hand-backs to the same voter, in election timeouts. */
  private static final int REPEAT_TIMEOUTS = 30;

  private static final long NO_TERM = -1;

  private record HandBack(NodeId target, long nanos) {}

  private final CoreConfig config;

  /**
   * The term in which this replica delays its candidacy until {@link #waitEndNanos}, so that other
   * replicas can be elected first.
   */
  private long waitTerm = NO_TERM;

  private long waitEndNanos;

  /** The term for which the application explicitly transferred leadership to this replica. */
  private long explicitTransferTerm = NO_TERM;

  /**
   * The term in which a reluctant replica is expected to lead, because this replica transferred
   * leadership to it. In that term this replica reports itself as reluctant too, so that the new
   * leader does not transfer leadership back.
   */
  private long yieldedTerm = NO_TERM;

  /** The last transfer attempt; cleared once its target is seen to lead. */
  private @Nullable HandBack attempt;

  /** The last attempt whose target was seen to lead. */
  private @Nullable HandBack completed;

  private int attempts;
  private long retryNanos;

  Reluctance(CoreConfig config) {
    this.config = config;
  }

  /**
   * How much longer this replica must wait after winning its pre-vote before it becomes a
   * candidate; 0 if it need not wait.
   */
  long waitNanos(long term, long nowNanos) {
    if (!config.isReluctant()) {
      return 0;
    }
    long timeout = config.electionTimeoutNanos();
    if (term != waitTerm || nowNanos - waitEndNanos >= OUTDATED_TIMEOUTS * timeout) {
      waitTerm = term;
      waitEndNanos = nowNanos + TURN_TIMEOUTS * timeout;
    }
    return Math.max(0, waitEndNanos - nowNanos);
  }

  void onExplicitTransfer(long term) {
    explicitTransferTerm = term;
  }

  void yielded(long term) {
    yieldedTerm = term;
  }

  /** Whether this replica reports itself as reluctant to the leader of a term. */
  boolean reportsReluctant(long term) {
    return config.isReluctant() || term == yieldedTerm;
  }

  /**
   * Whether this replica, as the leader of the given term, should transfer leadership to a voter
   * that is not reluctant.
   */
  boolean shouldHandBack(long term) {
    return config.isReluctant() && term != explicitTransferTerm;
  }

  /**
   * Whether the backoff after the last transfer attempt is still running. The backoff outlasts the
   * term, to prevent this loop among five nodes: (1) n2 reaches only n1, which transfers leadership
   * to it; (2) n2 deposes n1, but is not elected; (3) n1 is elected again, and immediately repeats
   * the transfer.
   */
  boolean isBackingOff(long nowNanos) {
    return attempt != null && nowNanos - retryNanos < 0;
  }

  /** Whether a voter has recently received leadership from this replica, and has lost it again. */
  boolean hasRecentlyTried(NodeId voter, long nowNanos) {
    return completed != null
        && completed.target.equals(voter)
        && nowNanos - completed.nanos < REPEAT_TIMEOUTS * config.electionTimeoutNanos();
  }

  void attempted(NodeId target, long nowNanos) {
    attempts = attempt == null ? 1 : Math.min(attempts + 1, MAX_DOUBLINGS);
    attempt = new HandBack(target, nowNanos);
    retryNanos = nowNanos + (config.electionTimeoutNanos() << attempts);
  }

  void onFollowing(@Nullable NodeId leader) {
    if (attempt != null && attempt.target.equals(leader)) {
      completed = attempt;
      attempt = null;
    }
  }
}
