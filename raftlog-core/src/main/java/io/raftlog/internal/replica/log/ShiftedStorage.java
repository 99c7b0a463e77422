package io.raftlog.internal.replica.log;

import io.raftlog.DiskSpace;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredEntry;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Wraps a {@link LogStorage} so that a follower that installs a snapshot can skip ahead to the
 * leader's <i>base</i>, the last entry that the leader has trimmed. The storage SPI allows no gaps
 * in indexes or offsets, so the storage continues its own numbering, and this class adds or
 * subtracts the difference, called the <i>shift</i>. The threading rules are those of {@link
 * LogStorage}.
 *
 * <p>After a jump, the shift is stored as a prefix of the hard state, which is then format version
 * 2: u32 CRC32C of what follows, u8 version, u64 shift of indexes, u64 shift of offsets, the hard
 * state of version 1.
 */
public final class ShiftedStorage implements LogStorage {
  private static final byte VERSION = 2;
  private static final int PREFIX_BYTES = 4 + 1 + 8 + 8;

  /** How far the log's indexes and offsets are ahead of those that the storage uses. */
  private record Shift(long indexes, long offsets) {}

  private final LogStorage storage;
  private volatile Shift shift = new Shift(0, 0);

  public ShiftedStorage(LogStorage storage) {
    this.storage = storage;
  }

  @Override
  public StoredState storedState() {
    StoredState stored = storage.storedState();
    ByteBuffer hardState = stored.hardState() == null ? null : stored.hardState().slice();
    if (hardState == null || prefixBytes(hardState) == 0) {
      return stored;
    }
    if (hardState.getInt(0) != HardStateCodec.crc(hardState)) {
      throw new MalformedEntryException("the hard state's checksum does not match");
    }
    long by = hardState.position(5).getLong();
    shift = new Shift(by, hardState.getLong());
    return new StoredState(
        hardState.slice(),
        stored.checkpoint(),
        stored.firstIndex() + by,
        stored.lastIndex() + by,
        stored.terms().stream()
            .map(start -> new StoredState.TermStart(start.term(), start.index() + by))
            .toList());
  }

  @Override
  public void write(StorageWrite write) {
    Shift by = shift;
    if (by.indexes() == 0) {
      storage.write(write);
      return;
    }
    List<StoredEntry> entries = new ArrayList<>(write.entries().size());
    for (StoredEntry entry : write.entries()) {
      entries.add(
          new StoredEntry(
              entry.index() - by.indexes(),
              entry.term(),
              entry.firstOffset() - by.offsets(),
              entry.recordCount(),
              entry.bytes()));
    }
    storage.write(
        new StorageWrite(
            write.writeId(),
            write.hardState() == null ? null : prefixed(write.hardState(), by),
            Math.max(0, write.truncateFrom() - by.indexes()),
            entries,
            write.checkpoint(),
            Math.max(0, write.trimBefore() - by.indexes())));
  }

  /**
   * Returns how many bytes at the start of a stored hard state hold the shift; 0 if it has none.
   */
  public static int prefixBytes(ByteBuffer hardState) {
    return hardState.remaining() >= PREFIX_BYTES
            && hardState.get(hardState.position() + 4) == VERSION
        ? PREFIX_BYTES
        : 0;
  }

  private static ByteBuffer prefixed(ByteBuffer hardState, Shift by) {
    ByteBuffer to = ByteBuffer.allocate(PREFIX_BYTES + hardState.remaining());
    to.putInt(0).put(VERSION).putLong(by.indexes()).putLong(by.offsets());
    to.put(hardState.duplicate()).flip();
    return to.putInt(0, HardStateCodec.crc(to));
  }

  /**
   * Increases the shift. The next write must remove all stored entries, and include a hard state.
   * Until that write is durable, a read before the new base may return the wrong entries.
   */
  public void jump(long indexes, long offsets) {
    Shift before = shift;
    shift = new Shift(before.indexes() + indexes, before.offsets() + offsets);
  }

  @Override
  public List<ByteBuffer> read(long fromIndex, int maxBytes) {
    return storage.read(fromIndex - shift.indexes(), maxBytes);
  }

  @Override
  public Optional<DiskSpace> space() {
    return storage.space();
  }

  @Override
  public long indexOf(long offset) {
    Shift by = shift;
    long index = storage.indexOf(offset - by.offsets());
    return index == 0 ? 0 : index + by.indexes();
  }

  @Override
  public boolean canRepair() {
    return storage.canRepair();
  }

  @Override
  public void repair(long fromIndex, List<ByteBuffer> entries) {
    storage.repair(fromIndex - shift.indexes(), entries);
  }
}
