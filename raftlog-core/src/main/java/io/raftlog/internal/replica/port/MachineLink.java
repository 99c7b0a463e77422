package io.raftlog.internal.replica.port;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.RecordBodies;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What a replica and its state machine, if it has one, know of each other. Any thread. */
public final class MachineLink {
  /**
   * One machine's side of the link. A closed machine whose thread hangs must not use the next's.
   */
  public static final class Attachment {
    private final Runnable wakeUp;
    private volatile long neededOffset = Long.MAX_VALUE;
    private volatile boolean awaitsCommits;

    private Attachment(Runnable wakeUp) {
      this.wakeUp = wakeUp;
    }

    /**
     * Sets the first record that the machine still has to read, and whether calls wait for more.
     */
    public void need(long offset, boolean commits) {
      neededOffset = offset;
      awaitsCommits = commits;
    }
  }

  private final Attachment none = new Attachment(() -> {});
  private final AtomicReference<Attachment> machine = new AtomicReference<>(none);
  private volatile long appliedBytes;
  private volatile @Nullable CommandCheck commandCheck;
  private volatile @Nullable List<NodeId> olderMembers;

  /** Sets the check of this node's typed state machine, or null if the state machine is untyped. */
  public void setCommandCheck(@Nullable CommandCheck check) {
    commandCheck = check;
  }

  /**
   * Throws {@link IllegalArgumentException} if the state machine cannot decode one of the records.
   * Every submit, append and commit with results passes this check on the member that accepts it.
   */
  public void checkCommands(RecordBodies records) {
    CommandCheck check = commandCheck;
    for (int i = 0; check != null && i < records.count(); i++) {
      check.check(records.copyOfPayload(i));
    }
  }

  /** Sets what wakes the machine. */
  public Attachment attach(Runnable wakeUp) {
    Attachment attachment = new Attachment(wakeUp);
    machine.set(attachment);
    return attachment;
  }

  public void detach(Attachment attachment) {
    machine.compareAndSet(attachment, none);
  }

  public long neededOffset() {
    return attached().neededOffset;
  }

  public boolean awaitsCommits() {
    return attached().awaitsCommits;
  }

  private Attachment attached() {
    return Objects.requireNonNull(machine.get());
  }

  /**
   * Wakes the machine, because the replica has applied entries: this many bytes since its start.
   */
  public void applied(long bytes) {
    appliedBytes = bytes;
    attached().wakeUp.run();
  }

  public long appliedBytes() {
    return appliedBytes;
  }

  /** Follows the members' versions until all can keep a state machine's log. Loop thread. */
  public void watch(FeatureLevels levels) {
    if (!attached().equals(none) && !areMembersReady()) {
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
