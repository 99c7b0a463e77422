package io.raftlog.internal.port;

import io.raftlog.NodeId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a replica and its state machine, if it has one, know of each other. Any thread. */
public final class MachineLink {
  private volatile @Nullable Runnable wakeUp;
  private volatile long neededOffset = Long.MAX_VALUE;
  private volatile boolean awaitsCommits;
  private volatile @Nullable List<NodeId> olderMembers;

  /** Sets what wakes the machine. */
  public void attach(Runnable machine) {
    wakeUp = machine;
  }

  public void detach() {
    wakeUp = null;
    need(Long.MAX_VALUE, false);
  }

  /** Sets the first record that the machine still has to read, and whether calls wait for more. */
  public void need(long offset, boolean commits) {
    neededOffset = offset;
    awaitsCommits = commits;
  }

  public long neededOffset() {
    return neededOffset;
  }

  public boolean awaitsCommits() {
    return awaitsCommits;
  }

  /** Wakes the machine, because the replica has applied entries. */
  public void applied() {
    Runnable machine = wakeUp;
    if (machine != null) {
      machine.run();
    }
  }

  /** Follows the members' versions until all can keep a state machine's log. Loop thread. */
  public void watch(FeatureLevels levels) {
    if (wakeUp != null && !areMembersReady()) {
      olderMembers = levels.below(FeatureLevels.STATE_MACHINES);
    }
  }

  public boolean areMembersReady() {
    List<NodeId> older = olderMembers;
    return older != null && older.isEmpty();
  }

  /** The members that are not known to support state machines. */
  public List<NodeId> olderMembers() {
    return Objects.requireNonNullElse(olderMembers, List.of());
  }
}
