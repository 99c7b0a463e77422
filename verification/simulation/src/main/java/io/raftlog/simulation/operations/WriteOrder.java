package io.raftlog.simulation.operations;

import io.raftlog.internal.core.state.HardState;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import io.raftlog.spi.StoredState;
import java.util.List;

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
    this.hardState = ImportState.hardState(stored);
    this.firstIndex = stored.firstIndex();
    this.lastIndex = stored.lastIndex();
  }

  void check(StorageWrite write) {
    if (write.hardState() != null) {
      HardState next =
          ImportState.hardState(
              new StoredState(write.hardState().duplicate(), null, 1, 0, List.of()));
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
}
