package io.raftlog.rocksdb.internal.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stores the number of the last record of the write-ahead log that was synced, in the file {@code
 * durable}. Owned by the writer thread, and before that by the thread that opens the storage.
 *
 * <p>The mark distinguishes a torn last record, which was never reported as durable, from a last
 * record that was reported as durable and has since been corrupted. The mark is written after each
 * sync of the write-ahead log, but is not synced itself, so it costs a system call per batch and no
 * disk access:
 *
 * <ul>
 *   <li>It never names an unsynced record, whichever of its writes survive a power failure, because
 *       it is written only after the sync has returned.
 *   <li>After a crash of the process alone it is exact, because it survives in the page cache.
 *   <li>After a power failure it may be stale. Under load that does not matter, since the next
 *       record in the log proves that the one before was synced, and an idle storage syncs the mark
 *       ({@link #sync}). One risk remains: if the power failure also corrupts batches that were
 *       reported as durable in the last second or less, they are mistaken for torn writes.
 * </ul>
 *
 * <p>Two slots are written in turn, each in a sector of its own: magic u64, slot counter u64,
 * record number u64, CRC32C u32 of these, big-endian. The intact slot with the greater counter is
 * valid.
 */
public final class DurableMark implements AutoCloseable {
  private static final long MAGIC = 0x5241_4654_4D41_524BL; // "RAFTMARK"
  private static final int SLOT_BYTES = 28;
  private static final int SLOT_DISTANCE = 4096;

  private final FileChannel file;

  /**
   * The buffer for reading and writing a slot. It is a direct buffer, because Java would otherwise
   * have to allocate direct memory for a write, and that memory may be exhausted by then.
   */
  private final ByteBuffer slot = ByteBuffer.allocateDirect(SLOT_BYTES);

  private final CRC32C crc = new CRC32C();
  private long counter;
  private long record;
  private boolean dirty;

  private DurableMark(FileChannel file, long counter, long record) {
    this.file = file;
    this.counter = counter;
    this.record = record;
  }

  /** Creates a new mark with record number 0, and syncs it. */
  public static void format(Path path) throws IOException {
    Files.deleteIfExists(path);
    try (FileChannel file =
            FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        DurableMark mark = new DurableMark(file, 0, 0)) {
      mark.advanceTo(0);
      mark.advanceTo(0);
      mark.sync();
    }
  }

  /**
   * Opens the mark.
   *
   * @return the mark, or null when it is missing or neither slot is intact
   */
  public static @Nullable DurableMark open(Path path) throws IOException {
    return open(path, StandardOpenOption.WRITE);
  }

  private static @Nullable DurableMark open(Path path, StandardOpenOption access)
      throws IOException {
    FileChannel file;
    try {
      file = FileChannel.open(path, StandardOpenOption.READ, access);
    } catch (NoSuchFileException e) {
      return null;
    }
    try {
      DurableMark mark = new DurableMark(file, -1, 0);
      mark.load(0);
      mark.load(SLOT_DISTANCE);
      if (mark.counter >= 0) {
        return mark;
      }
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
    file.close();
    return null;
  }

  /** Opens the mark only to read its {@link #record}; null when it is missing or corrupt. */
  public static @Nullable DurableMark openReadOnly(Path path) throws IOException {
    return open(path, StandardOpenOption.READ);
  }

  private void load(long position) throws IOException {
    slot.clear();
    while (slot.hasRemaining()) {
      if (file.read(slot, position + slot.position()) < 0) {
        return;
      }
    }
    boolean intact = slot.getLong(0) == MAGIC && slot.getInt(SLOT_BYTES - 4) == crcOfSlot();
    if (intact && slot.getLong(8) > counter) {
      counter = slot.getLong(8);
      record = slot.getLong(16);
    }
  }

  /**
   * Returns the number of the last write-ahead log record that is known to be synced. Later records
   * may have been synced too.
   */
  public long record() {
    return record;
  }

  /** Whether the mark was written since the last {@link #sync}. */
  public boolean isDirty() {
    return dirty;
  }

  /** Writes the number of a record. The caller has synced everything up to that record. */
  public void advanceTo(long number) throws IOException {
    counter++;
    record = number;
    dirty = true;
    slot.putLong(0, MAGIC).putLong(8, counter).putLong(16, record);
    slot.putInt(SLOT_BYTES - 4, crcOfSlot());
    slot.clear();
    long position = (counter & 1) * SLOT_DISTANCE;
    while (slot.hasRemaining()) {
      file.write(slot, position + slot.position());
    }
  }

  private int crcOfSlot() {
    crc.reset();
    crc.update(slot.slice(0, SLOT_BYTES - 4));
    return (int) crc.getValue();
  }

  /** Syncs the number that was written last. */
  public void sync() throws IOException {
    if (dirty) {
      file.force(true);
      dirty = false;
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
