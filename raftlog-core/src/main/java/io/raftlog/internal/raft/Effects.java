package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.raft.state.HardState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the caller of {@link RaftCore} must do. All {@code sends} may be sent immediately, even
 * before {@code write} is durable: the core holds back each message that depends on a write.
 *
 * @param sends messages, in order
 * @param write what to store, or null
 * @param commitIndex the last index that is known to be committed
 * @param reads linearizable reads that may now be served, or that failed because this replica is
 *     not the leader
 * @param roleChange the new role, or null when nothing changed
 * @param notices warnings for the operator, each reported only once
 */
public record Effects(
    List<Send> sends,
    @Nullable Write write,
    long commitIndex,
    List<ReadIndexResult> reads,
    @Nullable RoleChange roleChange,
    List<Notice> notices) {

  /**
   * One atomic write.
   *
   * @param writeId the id to pass to {@link RaftCore#persisted} when the write is durable
   * @param hardState the hard state to store together with the entries
   * @param truncateFrom remove this index and everything after it first; 0 for none
   * @param fromIndex the first entry to append
   * @param toIndex the last entry to append; below fromIndex for none
   */
  public record Write(
      long writeId, HardState hardState, long truncateFrom, long fromIndex, long toIndex) {}

  /**
   * A read's outcome.
   *
   * @param readId as given to {@link RaftCore#requestRead}
   * @param readIndex the index that must be applied before the read; -1 if this replica does not
   *     lead
   */
  public record ReadIndexResult(long readId, long readIndex) {}

  /**
   * A new role, term or leader.
   *
   * @param role the role
   * @param term the term
   * @param leader the leader, or null if unknown
   */
  public record RoleChange(Role.Kind role, long term, @Nullable NodeId leader) {}

  /**
   * A warning for the operator.
   *
   * @param kind what happened
   * @param peer the node whose message revealed the problem
   */
  public record Notice(Kind kind, NodeId peer) {
    /** The kinds of warning. */
    public enum Kind {
      /**
       * This node's disk was wiped: it must not vote until the leader has brought it up to date and
       * made it a voter again.
       */
      AWAITING_READMISSION,
      /**
       * The peer's log has the same name but was bootstrapped separately; its messages are ignored.
       */
      FOREIGN_FORMATION,
      /** The peer, which may be this node, is an {@linkplain OlderCopyCheck older copy}. */
      OLDER_COPY,
      /** The peer has other committed entries than this node, and gets no vote from it. */
      OTHER_HISTORY,
      /**
       * The peer is configured with different members, so the log cannot be bootstrapped with it.
       */
      MEMBERS_DIFFER
    }
  }
}
