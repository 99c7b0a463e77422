package io.raftlog.simulation.invariants;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.raft.state.EntryLog;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ReplicatedTables;
import io.raftlog.internal.replica.log.SparseIndex;
import io.raftlog.internal.replica.log.TimeSteps;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.ProducerTable;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.spi.StorageWrite;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all checkpoints and snapshots with the same applied index have the same content: the
 * producers with their sequences, the committed offsets of subscriptions, the membership and the
 * trim. The tables that a replica uses after a snapshot count as a checkpoint too. Clocks and
 * sparse indexes may differ.
 *
 * <p>At the end, each checkpoint is compared with a replay of the whole committed log.
 */
final class CheckpointsAgree implements Invariant {
  private record Written(ByteBuffer content, String by) {}

  private final CommittedLog committed;
  private final Map<Long, Written> byIndex = new HashMap<>();

  /** Nodes whose tables are compared as soon as they are not restoring. */
  private final Set<NodeId> due = new HashSet<>();

  private long compared;

  CheckpointsAgree(CommittedLog committed) {
    this.committed = committed;
  }

  @Override
  public void onWrite(ReplicaState replica, StorageWrite write) {
    ByteBuffer checkpoint = write.checkpoint();
    if (checkpoint == null) {
      return;
    }
    add(Checkpoint.decode(checkpoint), replica.name());
    if (write.truncateFrom() > 0) {
      due.add(replica.node());
    }
  }

  @Override
  public void afterStart(ReplicaState replica) {
    due.add(replica.node());
  }

  @Override
  public void afterWork(ReplicaState replica) {
    if (!due.isEmpty() && !replica.applier().isRestoring() && due.remove(replica.node())) {
      add(replica.applier().checkpoint(), replica.name());
    }
  }

  private void add(Checkpoint checkpoint, String by) {
    long index = checkpoint.appliedIndex();
    Written now =
        new Written(
            content(checkpoint.endOffset(), checkpoint.membership(), checkpoint.tables()), by);
    Written before = byIndex.putIfAbsent(index, now);
    if (before != null) {
      compared += index == 0 || before.by().equals(by) ? 0 : 1;
      compare(index, before, now);
    }
  }

  @Override
  public void atEnd() {
    ReplicatedTables tables =
        new ReplicatedTables(
            new ProducerTable(new LogSettings(1, Long.MAX_VALUE)), new PositionTable());
    EntryLog.MembershipAt membership = null;
    for (long index = 1; index <= committed.lastIndex(); index++) {
      LogEntry entry = LogEntry.parse(committed.at(index).entry().bytes()).decompressed();
      tables.feed(entry, subject -> {});
      Membership changed = entry.extent().membership();
      if (changed != null) {
        membership = new EntryLog.MembershipAt(index, changed);
      }
      Written written = byIndex.get(index);
      if (written != null) {
        compare(
            index,
            written,
            new Written(content(committed.endOffsetAt(index), membership, tables), "the log"));
      }
    }
  }

  private static ByteBuffer content(
      long endOffset, EntryLog.@Nullable MembershipAt membership, ReplicatedTables tables) {
    return new Checkpoint(
            0, endOffset, 0, 0, membership, tables, new SparseIndex(), new TimeSteps(List.of()))
        .encode();
  }

  private void compare(long index, Written one, Written other) {
    Violation.unless(
        one.content().equals(other.content()),
        name(),
        () -> "at index " + index + " " + one.by() + " and " + other.by() + " differ");
  }

  /** The number of checkpoints that were compared with another replica's checkpoint. */
  long compared() {
    return compared;
  }
}
