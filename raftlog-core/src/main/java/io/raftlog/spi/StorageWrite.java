package io.raftlog.spi;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a {@link LogStorage} stores atomically. They take effect in the order of the
 * components: first the truncation, then the new entries, and so on. Every change is optional, and
 * a write without changes is still reported as durable.
 *
 * <p>A write is valid when each component is as described here. Raftlog passes only valid writes,
 * so a storage need not check them. If it checks, it throws an {@link IllegalArgumentException} and
 * stores nothing of an invalid write.
 *
 * @param writeId increases by one from write to write, beginning with 1 each time the log is opened
 * @param hardState replaces the stored hard state (at most 1 KiB), or null to keep it. An empty
 *     buffer also replaces the stored value
 * @param truncateFrom every stored entry with this index or a later one is removed; 0 for none. An
 *     index beyond the end removes nothing. An index below {@link StoredState#firstIndex} removes
 *     all entries, and the log continues at its first index
 * @param entries the entries to append. Their indexes continue the log without a gap, and their
 *     terms do not decrease. May be empty, and may have tens of thousands of entries
 * @param checkpoint replaces the stored checkpoint (at most {@value #MAX_CHECKPOINT_BYTES} bytes),
 *     or null to keep it. An empty buffer also replaces the stored value. Raftlog writes a
 *     checkpoint about every 32 MiB of entries, and when it closes
 * @param trimBefore every stored entry with a smaller index, including those of this write, may be
 *     deleted, and reads no longer find it. The maximum is the last entry's index plus one, in
 *     which case no entry is left and the log continues at this index. 0 for none; an index at or
 *     below the first index changes nothing
 */
public record StorageWrite(
    long writeId,
    @Nullable ByteBuffer hardState,
    long truncateFrom,
    List<StoredEntry> entries,
    @Nullable ByteBuffer checkpoint,
    long trimBefore) {
  /** The largest checkpoint, in bytes: 64 MiB. */
  public static final int MAX_CHECKPOINT_BYTES = 64 << 20;

  /** Makes the list unmodifiable. */
  public StorageWrite {
    entries = List.copyOf(entries);
  }
}
