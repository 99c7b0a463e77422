package io.raftlog.simulation.operations;

import io.raftlog.internal.raft.state.HardState;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.internal.replica.log.ShiftedStorage;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each write of a log continues the earlier writes, even if a reopened replica makes
 * it. Owned by the run's thread.
 */
final class WriteOrder {
  private final String name;
  private HardState hardState;
  private long firstIndex;
  private long lastIndex;

  WriteOrder(String name, StoredState stored) {
    this.name = name;
    this.hardState = decode(stored.hardState());
    this.firstIndex = stored.firstIndex();
    this.lastIndex = stored.lastIndex();
  }

  void check(StorageWrite write) {
    if (write.hardState() != null) {
      HardState next = decode(write.hardState());
      boolean keepsVote =
          hardState.votedFor() == null || hardState.votedFor().equals(next.votedFor());
      Violation.unless(
          next.term() > hardState.term() || (next.term() == hardState.term() && keepsVote),
          "VotesAreRemembered",
          () -> name + " replaces " + hardState + " with " + next);
      hardState = next;
    }
    if (write.truncateFrom() > 0) {
      lastIndex = Math.max(firstIndex - 1, Math.min(lastIndex, write.truncateFrom() - 1));
    }
    for (StoredEntry entry : write.entries()) {
      Violation.unless(
          entry.index() == lastIndex + 1,
          "EntriesAreRemembered",
          () -> name + " writes entry " + entry.index() + " after " + lastIndex);
      lastIndex++;
    }
    firstIndex = Math.max(firstIndex, write.trimBefore());
  }

  private static HardState decode(@Nullable ByteBuffer stored) {
    ByteBuffer plain =
        stored == null ? null : stored.slice().position(ShiftedStorage.prefixBytes(stored)).slice();
    return ImportState.hardState(new StoredState(plain, null, 1, 0, List.of()));
  }
}
