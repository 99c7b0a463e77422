package io.raftlog.internal.backup;

import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.raft.state.HardState;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ShiftedStorage;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StoredState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Reads one log from the storages of several stopped nodes, using the most up-to-date copy (Raft
 * paper §5.4.1). A corrupt entry is read from another copy that has the same term at that index,
 * and therefore the same entry (§5.3). Owned by one thread.
 */
final class LogCopies {
  private static final int READ_BYTES = 1 << 20;

  private record Copy(LogStorage log, StoredState stored) {
    /**
     * Returns the term of the entry at {@code index}, or 0 if this copy does not store that entry.
     */
    long termAt(long index) {
      return index < stored.firstIndex() || index > stored.lastIndex()
          ? 0
          : stored.terms().stream()
              .filter(start -> start.index() <= index)
              .mapToLong(StoredState.TermStart::term)
              .max()
              .orElse(0);
    }

    long lastTerm() {
      ByteBuffer checkpoint = stored.checkpoint();
      return stored.lastIndex() < stored.firstIndex() && checkpoint != null
          ? Checkpoint.decode(checkpoint).marks().baseTerm()
          : termAt(stored.lastIndex());
    }
  }

  private final String name;

  /** The copies of the log, the most up-to-date copy first. */
  private final List<Copy> copies = new ArrayList<>();

  LogCopies(String name, List<LogStorage> storages) throws IOException {
    this.name = name;
    for (LogStorage storage : storages) {
      LogStorage log = new ShiftedStorage(storage);
      StoredState stored = log.storedState();
      ImportState.checkComplete(name, stored);
      if (stored.lastIndex() > 0) {
        copies.add(new Copy(log, stored));
      }
    }
    if (copies.isEmpty()) {
      throw new StorageException("the storage has no entries of this log", null);
    }
    long formations =
        copies.stream()
            .map(copy -> ImportState.hardState(copy.stored()))
            .filter(HardState::isBootstrapped)
            .map(HardState::formation)
            .distinct()
            .count();
    if (formations > 1) {
      throw LogExport.failure(name, "the directories belong to different clusters", null);
    }
    copies.sort(
        Comparator.comparingLong(Copy::lastTerm)
            .thenComparingLong(copy -> copy.stored().lastIndex())
            .reversed());
  }

  /** Returns the header for an export of the whole log. */
  BackupHeader header() {
    StoredState stored = copies.get(0).stored();
    return new BackupHeader(
        name,
        ImportState.commitIndex(stored),
        stored.lastIndex(),
        Objects.requireNonNullElse(stored.checkpoint(), ByteBuffer.allocate(0)));
  }

  /**
   * Reads one or more entries, from {@code index} up to at most {@code lastIndex}. Throws if no
   * copy has a readable entry at {@code index}.
   */
  List<LogEntry> read(long index, long lastIndex) {
    Copy newest = copies.get(0);
    try {
      return LogEntry.read(newest.log(), index, READ_BYTES).stream()
          .filter(entry -> entry.index() <= lastIndex)
          .toList();
    } catch (StorageException | MalformedEntryException e) {
      // The corruption may be in a later entry of that read, so retry with a single entry, starting
      // with the newest copy.
      for (Copy copy : copies) {
        try {
          if (copy.termAt(index) == newest.termAt(index)) {
            return LogEntry.read(copy.log(), index, 1).subList(0, 1);
          }
        } catch (StorageException | MalformedEntryException again) {
          // try the next copy
        }
      }
      throw e;
    }
  }
}
