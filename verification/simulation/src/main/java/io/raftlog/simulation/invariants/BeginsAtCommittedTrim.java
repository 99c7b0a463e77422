package io.raftlog.simulation.invariants;

import io.raftlog.internal.replica.log.LogApplier;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.spi.StorageWrite;

/**
 * Checks that a replica's start offset matches its last applied trim entry or its snapshot. Also
 * checks that the replica deletes no record at or after that offset, and knows the term of its last
 * deleted entry.
 */
final class BeginsAtCommittedTrim implements Invariant {
  private final CommittedLog committed;

  /** Must run after {@link StateMachineSafety}, which adds newly committed entries to the log. */
  BeginsAtCommittedTrim(CommittedLog committed) {
    this.committed = committed;
  }

  @Override
  public void afterStart(ReplicaState replica) {
    afterWork(replica);
  }

  @Override
  public void afterWork(ReplicaState replica) {
    LogApplier applier = replica.applier();
    long index = applier.isRestoring() ? applier.marks().last().index() : applier.appliedIndex();
    long start = applier.view().startOffset();
    long agreed = committed.trimAt(index).startOffset();
    // Also accept the start offset of a later committed trim. A replica that is still restoring a
    // snapshot may receive an older snapshot in its place, and then keeps the higher start offset
    // of the first snapshot.
    Violation.unless(
        start == agreed || (start > agreed && committed.hasBegunAt(start)),
        name(),
        () -> replica.name() + " begins at " + start + ", the log at " + agreed);
    long base = replica.core().baseIndex();
    Violation.unless(
        committed.endOffsetAt(base) <= agreed,
        name(),
        () -> replica.name() + " has deleted entry " + base + ", the log begins at " + agreed);
    Violation.unless(
        base == 0 || replica.core().termAt(base) == committed.at(base).entry().term(),
        name(),
        () -> replica.name() + " has the wrong term for its base " + base);
  }

  @Override
  public void onWrite(ReplicaState replica, StorageWrite write) {
    Violation.unless(
        write.trimBefore() == 0
            || (write.checkpoint() != null && write.trimBefore() == replica.core().baseIndex() + 1),
        name(),
        () -> replica.name() + " deletes entries that no checkpoint replaces: " + write);
  }
}
