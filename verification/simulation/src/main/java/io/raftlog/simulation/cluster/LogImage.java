package io.raftlog.simulation.cluster;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.invariants.CommittedLog;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The content of one log on a simulated disk: either its durable content, or its content including
 * unsynced writes.
 *
 * <p>The replica sees only {@link #stored}. For the invariants, the image also keeps the complete
 * log by Raft index, including the entries that were trimmed or replaced by a snapshot.
 */
public final class LogImage {
  /**
   * An entry, and a hash of this entry and all before it. Two logs with the same hash at an index
   * are equal up to that index.
   */
  public record Item(StoredEntry entry, long prefixHash) {}

  private @Nullable ByteBuffer hardState;
  private StoredHardState decoded = StoredHardState.NONE;
  private @Nullable ByteBuffer checkpoint;
  private boolean hardStateCorrupted;
  private boolean checkpointCorrupted;

  /** The entry with index i is at position i - 1. */
  private final List<Item> items = new ArrayList<>();

  private final StoredEntries stored;

  public LogImage() {
    stored = new StoredEntries();
  }

  public LogImage(LogImage copied) {
    hardState = copied.hardState;
    decoded = copied.decoded;
    checkpoint = copied.checkpoint;
    hardStateCorrupted = copied.hardStateCorrupted;
    checkpointCorrupted = copied.checkpointCorrupted;
    items.addAll(copied.items);
    stored = copied.stored.copy();
  }

  /** Applies a write. Its entries must have been hashed by {@link #hashed}. */
  public void apply(StorageWrite write, List<Item> entries) {
    stored.apply(write);
    long truncateFrom = truncateFrom(write);
    if (truncateFrom > 0 && truncateFrom <= items.size()) {
      items.subList((int) truncateFrom - 1, items.size()).clear();
    }
    for (Item item : entries) {
      Violation.unless(
          item.entry().index() == items.size() + 1,
          "StorageContract",
          () -> "entry " + item.entry().index() + " written after entry " + items.size());
      items.add(item);
    }
    ByteBuffer newState = write.hardState();
    if (newState != null) {
      hardState = newState;
      decoded = StoredHardState.of(newState);
      hardStateCorrupted = false;
    }
    ByteBuffer newCheckpoint = write.checkpoint();
    if (newCheckpoint != null) {
      checkpoint = newCheckpoint;
      checkpointCorrupted = false;
    }
  }

  private long truncateFrom(StorageWrite write) {
    return write.truncateFrom() == 0 ? 0 : write.truncateFrom() + decoded.indexShift();
  }

  /**
   * Translates the next write from storage indexes to Raft indexes, which differ once a snapshot
   * has been installed. The installation of a snapshot becomes a write of the committed entries
   * that the snapshot replaces.
   */
  public StorageWrite unshifted(StorageWrite write, CommittedLog committed) {
    ByteBuffer newState = write.hardState();
    StoredHardState next = newState == null ? decoded : StoredHardState.of(newState);
    if (next.indexShift() == 0) {
      return write;
    }
    long trimBefore = write.trimBefore() == 0 ? 0 : write.trimBefore() + next.indexShift();
    List<StoredEntry> entries = new ArrayList<>();
    if (next.indexShift() != decoded.indexShift()) {
      Violation.unless(
          write.truncateFrom() > 0
              && write.truncateFrom() == write.trimBefore()
              && trimBefore <= committed.lastIndex() + 1,
          "SnapshotReplacesTheLog",
          () -> write + " keeps entries, or skips uncommitted ones");
      for (long index = truncateFrom(write); index < trimBefore; index++) {
        entries.add(committed.at(index).entry());
      }
    }
    for (StoredEntry e : write.entries()) {
      entries.add(
          new StoredEntry(
              e.index() + next.indexShift(),
              e.term(),
              e.firstOffset() + next.offsetShift(),
              e.recordCount(),
              e.bytes()));
    }
    return new StorageWrite(
        write.writeId(), newState, truncateFrom(write), entries, write.checkpoint(), trimBefore);
  }

  /** Hashes the entries of the next write, which must be {@link #unshifted}. */
  public List<Item> hashed(StorageWrite write) {
    long before = write.entries().isEmpty() ? 0 : prefixHashAt(write.entries().get(0).index() - 1);
    List<Item> hashed = new ArrayList<>(write.entries().size());
    for (StoredEntry entry : write.entries()) {
      before = extendHash(before, entry);
      hashed.add(new Item(entry, before));
    }
    return hashed;
  }

  /** Returns the prefix hash of an entry, given the prefix hash of the previous entry. */
  static long extendHash(long before, StoredEntry entry) {
    CRC32C crc = new CRC32C();
    crc.update(entry.bytes().duplicate());
    return SeededRandom.mix(before * 31 + crc.getValue());
  }

  public long lastIndex() {
    return items.size();
  }

  /** The item at an index, which must exist. */
  public Item at(long index) {
    return items.get((int) index - 1);
  }

  /** The bytes of the entry at a Raft index, or null if the storage does not have that entry. */
  public @Nullable ByteBuffer storedBytesAt(long index) {
    long shifted = index - decoded.indexShift();
    return shifted < stored.firstIndex() || shifted > stored.lastIndex()
        ? null
        : stored.at(shifted).bytes();
  }

  /** The hash of all entries up to an index; 0 for index 0, -1 after the last entry. */
  long prefixHashAt(long index) {
    if (index == 0) {
      return 0;
    }
    return index <= items.size() ? at(index).prefixHash() : -1;
  }

  public boolean holds(long index, long prefixHash) {
    return index <= items.size() && prefixHashAt(index) == prefixHash;
  }

  @Nullable ByteBuffer hardState() {
    return hardState;
  }

  /** The decoded hard state, as it was before any corruption. */
  public StoredHardState decoded() {
    return decoded;
  }

  /** Replaces the bytes of the hard state by corrupted ones. */
  void corruptHardState(ByteBuffer bytes) {
    hardState = bytes;
    hardStateCorrupted = true;
  }

  @Nullable ByteBuffer checkpoint() {
    return checkpoint;
  }

  /** Replaces the bytes of the checkpoint by corrupted ones. */
  void corruptCheckpoint(ByteBuffer bytes) {
    checkpoint = bytes;
    checkpointCorrupted = true;
  }

  /**
   * Whether a replica must refuse to start from this log. Each start reads the hard state and the
   * checkpoint, so it must detect their corruption.
   */
  boolean mustRefuse() {
    return hardStateCorrupted || checkpointCorrupted;
  }

  StoredEntries stored() {
    return stored;
  }

  StoredState state() {
    return new StoredState(
        hardState, checkpoint, stored.firstIndex(), stored.lastIndex(), stored.terms());
  }
}
