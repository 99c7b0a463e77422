package io.raftlog.internal.core;

import io.raftlog.NodeId;
import io.raftlog.internal.core.state.CoreConfig;
import org.jspecify.annotations.Nullable;

/**
 * Keeps leadership away from a <i>reluctant</i> replica, whose node leads only if it must. It only
 * delays elections and chooses transfers, so safety never depends on it. Owned by the loop thread.
 *
 * <ol>
 *   <li>A reluctant replica that has won its pre-votes waits until all others have had their turn.
 *   <li>Its append responses say that it is reluctant, so a leader hands over to it last.
 *   <li>As a leader it hands back: it transfers to a voter that is not reluctant, once one has
 *       caught up. So reluctant replicas never pass leadership round.
 *   <li>It does not hand back if the application has named it in the transfer.
 * </ol>
 */
final class Reluctance {
  /** Election timeouts within which the timer of every other replica expires. */
  private static final int TURN_TIMEOUTS = 2;

  /** Election timeouts after which a wait is outdated: other voters may have returned since. */
  private static final int OUTDATED_TIMEOUTS = 6;

  /** The pause after a failed attempt to hand back doubles up to 128 election timeouts. */
  private static final int MAX_DOUBLINGS = 7;

  private static final long NO_TERM = -1;

  private final CoreConfig config;

  /** The term in which this replica has let the others go first, and until when. */
  private long waitTerm = NO_TERM;

  private long waitEndNanos;

  /** The term for which the application has named this replica as the leader. */
  private long namedTerm = NO_TERM;

  /** The term that this replica has yielded to a reluctant one, which must not hand it back. */
  private long yieldedTerm = NO_TERM;

  /** The target of the last attempt to hand back, until it is seen to lead. */
  private @Nullable NodeId successor;

  private int attempts;
  private long retryNanos;

  Reluctance(CoreConfig config) {
    this.config = config;
  }

  /** How long this replica still waits before it stands, having won its pre-votes; 0 for not. */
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

  void namedFor(long term) {
    namedTerm = term;
  }

  void yielded(long term) {
    yieldedTerm = term;
  }

  /** What this replica tells the leader of a term. */
  boolean isShown(long term) {
    return config.isReluctant() || term == yieldedTerm;
  }

  /** Whether this replica, as the leader of a term, looks for a successor. */
  boolean handsBack(long term) {
    return config.isReluctant() && term != namedTerm;
  }

  /**
   * Whether the last attempt to hand back is too recent. The pause outlasts the term. The failure
   * otherwise, with five nodes: (1) n2 reaches only n1, which hands back to it; (2) n2 deposes n1,
   * but is not elected; (3) n1 is elected again, and hands back at once.
   */
  boolean isPausing(long nowNanos) {
    return successor != null && nowNanos - retryNanos < 0;
  }

  void attempted(NodeId target, long nowNanos) {
    attempts = successor == null ? 1 : Math.min(attempts + 1, MAX_DOUBLINGS);
    successor = target;
    retryNanos = nowNanos + (config.electionTimeoutNanos() << attempts);
  }

  void follows(@Nullable NodeId leader) {
    if (leader != null && leader.equals(successor)) {
      successor = null;
    }
  }
}
