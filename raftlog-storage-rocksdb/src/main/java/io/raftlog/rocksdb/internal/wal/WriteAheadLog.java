package io.raftlog.rocksdb.internal.wal;

import io.raftlog.rocksdb.internal.files.DiskFullException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.UUID;
import org.rocksdb.RocksDBException;

/**
 * Appends to the write-ahead log, which makes batches durable and keeps the entries' bytes. Owned
 * by the writer thread, and before that by the thread that opens the storage; {@link EntryReader}
 * reads its files too.
 *
 * <p>Records are numbered without gaps from 1, for as long as the directory exists. After a full
 * file the next one begins. {@code SpaceReclaimer} deletes files that are not needed any more.
 * {@link WalRecovery} reads the log when the storage is opened, and relies on this:
 *
 * <ul>
 *   <li>There is one writer, which syncs every record before it writes the next. So only the last
 *       record can be torn, and a record proves that the one before it was synced.
 *   <li>A file's header has the number of the file's first record, and is synced before that record
 *       is written. So the next file's header shows which record must be the last of a file.
 * </ul>
 *
 * <p>A file system's block is written again when the next record begins in it. This is safe as long
 * as the disk writes each sector atomically, which is the usual assumption of write-ahead logs.
 *
 * <p>A checkpoint of {@code Task.OWN_FILE_BYTES} or more gets its own file.
 */
public final class WriteAheadLog implements AutoCloseable {
  private final WalDirectory directory;
  private final long fileBytes;
  private final BlockWriter out;
  private WalFile current;
  private long lastRecord;

  /**
   * Creates a log that continues after the last record.
   *
   * @param fileBytes the size at which a file is full
   * @param current the last file
   * @param position where the next record begins in it
   * @param lastRecord the number of the last record
   */
  WriteAheadLog(
      WalDirectory directory, long fileBytes, WalFile current, long position, long lastRecord)
      throws IOException {
    this.directory = directory;
    this.out = new BlockWriter(directory::readable);
    this.fileBytes = fileBytes;
    this.current = current;
    this.lastRecord = lastRecord;
    out.open(current.path(), position);
  }

  /** The number of the last record that is durable, or 0. */
  public long lastRecord() {
    return lastRecord;
  }

  /** The number of the current file, to which records are appended. */
  public long fileNumber() {
    return current.header().fileNumber();
  }

  /** Where the next record begins in the current file. */
  public long position() {
    return out.position();
  }

  /** Whether the current file has a record. */
  public boolean hasRecordInFile() {
    return position() > WalFile.FIRST_RECORD;
  }

  /** Whether the current file is full, so that the next record needs a new file. */
  public boolean isFull() {
    return position() >= fileBytes;
  }

  /**
   * Begins the next file.
   *
   * @throws IOException when the file cannot be created. No record may be appended afterwards, but
   *     if the cause was a shortage of file descriptors, this method may be retried
   */
  public void beginFile() throws IOException {
    UUID incarnation = current.header().incarnation();
    WalHeader header = new WalHeader(incarnation, fileNumber() + 1, lastRecord + 1);
    try {
      WalFile next = WalFile.create(directory.file(header.fileNumber()), header);
      try {
        out.open(next.path(), WalFile.FIRST_RECORD);
      } catch (IOException | RuntimeException e) {
        next.close();
        throw e;
      }
      WalFile full = current;
      current = next;
      full.close();
    } catch (IOException e) {
      throw translateIfDiskFull(e, 0);
    }
  }

  /** Replays the records after {@code applied}, for a database that has lost them. */
  public void replay(long applied, WalRecovery.Replay replay) throws IOException, RocksDBException {
    UUID incarnation = current.header().incarnation();
    WalRecovery.replay(directory, incarnation, applied, lastRecord, replay);
  }

  /**
   * Writes a record and syncs it.
   *
   * @return the record's number
   * @throws IOException when the write or sync fails. The file's content is then unknown, so
   *     nothing more may be written
   */
  public long append(WalRecord record) throws IOException {
    try {
      current.append(out, lastRecord + 1, record.payload(), record.length());
    } catch (IOException e) {
      throw translateIfDiskFull(e, record.length());
    }
    lastRecord++;
    return lastRecord;
  }

  /**
   * Returns a {@link DiskFullException} if the disk lacks space for {@code bytes} plus the
   * preallocation that follows a record. Otherwise returns the given exception.
   */
  private IOException translateIfDiskFull(IOException e, int bytes) {
    try {
      long left = Files.getFileStore(directory.path()).getUsableSpace();
      if (left < bytes + BlockWriter.BUFFER_BYTES) {
        return new DiskFullException(e.getMessage(), e);
      }
    } catch (IOException unknown) {
      e.addSuppressed(unknown);
    }
    return e;
  }

  @Override
  public void close() throws IOException {
    try (out) {
      current.close();
    }
  }
}
