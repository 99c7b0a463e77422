package io.raftlog.simulation.invariants;

import io.raftlog.internal.format.message.Envelope;
import io.raftlog.spi.StorageWrite;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** Runs all invariants of one log, and collects its committed entries. */
public final class Invariants {
  private final CommittedLog committed = new CommittedLog();
  private final CheckpointsAgree checkpoints = new CheckpointsAgree(committed);
  private final List<Invariant> all;

  /**
   * Creates the invariants for a new log.
   *
   * @param cluster gives access to the disks of all nodes
   */
  public Invariants(ClusterState cluster) {
    all =
        List.of(
            new ElectionSafety(),
            new OneVotePerTerm(),
            new VoteIsDurable(),
            new TermNeverDecreases(),
            new LogMatching(),
            new LeaderAppendOnly(),
            new CommitNeverDecreases(),
            new OnlyOwnTermByCounting(),
            new CommittedIsDurable(committed, cluster),
            new StateMachineSafety(committed),
            new LeaderCompleteness(committed),
            new AcknowledgedIsDurable(),
            new OneMembershipChange(),
            new BeginsAtCommittedTrim(committed),
            checkpoints,
            new ElectedByQuorum(),
            new RemovedNodeIsIgnored(),
            new FirstEntryIsDurable(),
            new ReadIndexIsConfirmed(),
            new ProgressIsConsistent());
  }

  private Invariants(Function<CommittedLog, List<Invariant>> selection) {
    all = selection.apply(committed);
  }

  /** Creates the invariants for a new log of whole nodes. They need no calls of {@link #onSend}. */
  public static Invariants forWholeNodes() {
    return new Invariants(
        log ->
            List.of(
                new ElectionSafety(),
                new LogMatching(),
                new StateMachineSafety(log),
                new ProgressIsConsistent()));
  }

  /**
   * Creates an instance without invariants, for a replica that takes part in a second history.
   *
   * @return an instance that checks nothing
   */
  public static Invariants none() {
    return new Invariants(log -> List.of());
  }

  /** The entries that are committed so far. */
  public CommittedLog committed() {
    return committed;
  }

  /**
   * The number of checkpoints that were compared with another replica's checkpoint of the same
   * index.
   */
  public long comparedCheckpoints() {
    return checkpoints.compared();
  }

  /** Must be called after a replica has recovered from its disk. */
  public void afterStart(ReplicaState replica) {
    for (Invariant invariant : all) {
      invariant.afterStart(replica);
    }
  }

  /** Must be called after a replica has completed a round of its loop. */
  public void afterWork(ReplicaState replica) {
    for (Invariant invariant : all) {
      invariant.afterWork(replica);
    }
  }

  /** Must be called when a replica has handed a message to its transport. */
  public void onSend(ReplicaState replica, Envelope envelope) {
    for (Invariant invariant : all) {
      invariant.onSend(replica, envelope);
    }
  }

  /** Must be called when a replica has handed a write to its storage. */
  public void onWrite(ReplicaState replica, StorageWrite write) {
    for (Invariant invariant : all) {
      invariant.onWrite(replica, write);
    }
  }

  /** Must be called when a disk was replaced by an older snapshot of it. */
  public void onRestore(UUID incarnation) {
    all.forEach(invariant -> invariant.onRestore(incarnation));
  }

  /** Runs the checks that need the whole committed log. */
  public void atEnd() {
    all.forEach(Invariant::atEnd);
  }
}
