package io.raftlog.rocksdb.internal.wal;

import io.raftlog.rocksdb.internal.files.Corruption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the write-ahead log when a storage is opened. It decides whether a crash can explain the
 * state of the log, and replays the records that RocksDB had not flushed. A torn last record is
 * dropped; a corrupt record that was already flushed is skipped if a later header shows where it
 * ends, and its entries are repaired when they are read; any other corruption fails startup. Owned
 * by the thread that opens the storage, or by the writer thread.
 *
 * <p>The log ends where no intact record has the next number. This is a normal end, and not
 * corruption, if all of the following hold:
 *
 * <ul>
 *   <li>no later file exists whose header names a higher first record;
 *   <li>neither the {@link DurableMark} nor RocksDB shows that the missing record was synced;
 *   <li>no header of a record with a higher number follows. Such a record is written only when the
 *       missing one has been synced. The remains of a torn record cannot be mistaken for such a
 *       header, even if they contain a copy of one, because a header's checksum covers the
 *       incarnation, the file and the position.
 * </ul>
 *
 * <p>One risk remains: after a power failure the mark may be stale. If the same failure corrupted
 * the very last record, that record cannot be distinguished from a torn write.
 *
 * <p>Before the replay, the last record is rewritten and synced, because after a failed sync the
 * operating system may return cached pages that never reached the disk.
 */
public final class WalRecovery {
  /** Receives the records that RocksDB had not flushed. */
  public interface Replay {
    /**
     * Receives a record.
     *
     * @param number the record's number
     * @param fileNumber the number of the file that has the record
     * @param position where the payload begins in that file
     * @param payload the payload, valid until this returns
     */
    void accept(long number, long fileNumber, long position, ByteBuffer payload)
        throws IOException, RocksDBException;

    /** Called after the last record. */
    default void finish() throws IOException, RocksDBException {}
  }

  private static final Logger LOG = LoggerFactory.getLogger(WalRecovery.class);

  private final String node;
  private final WalDirectory directory;
  private final UUID incarnation;
  private final long durableRecord;
  private final Replay replay;
  private final List<WalFile> files = new ArrayList<>();

  /** The number of the record that the scan expects next. */
  private long nextRecord;

  /** Where the next record would begin. */
  private long position;

  /** The position of the last intact record, if that record is in the file being scanned. */
  private long lastPosition;

  private WalRecovery(
      String node, WalDirectory directory, UUID incarnation, long durableRecord, Replay replay) {
    this.node = node;
    this.directory = directory;
    this.incarnation = incarnation;
    this.durableRecord = durableRecord;
    this.replay = replay;
  }

  /**
   * Opens the log.
   *
   * @param node the node's id, for log lines
   * @param directory the directory of the log's files
   * @param incarnation the incarnation that the files must have
   * @param fileBytes the size at which a file is full
   * @param applied the number of the last record that is in RocksDB's tables
   * @param durableRecord the number up to which everything was synced, according to the mark
   * @param replay receives every record after {@code applied}, in order
   * @return the log, ready to append after its last record; everything in it is durable
   * @throws io.raftlog.NodeStartException when a synced record is missing or corrupt; nothing was
   *     changed
   */
  public static WriteAheadLog run(
      String node,
      WalDirectory directory,
      UUID incarnation,
      long fileBytes,
      long applied,
      long durableRecord,
      Replay replay)
      throws IOException, RocksDBException {
    directory.sync();
    WalRecovery recovery = new WalRecovery(node, directory, incarnation, durableRecord, replay);
    try {
      return recovery.run(fileBytes, applied);
    } catch (Throwable e) {
      try {
        WalFile.closeAll(recovery.files);
      } catch (IOException further) {
        e.addSuppressed(further);
      }
      throw e;
    }
  }

  private WriteAheadLog run(long fileBytes, long applied) throws IOException, RocksDBException {
    openFiles(applied, true);
    WalFile last = checkFiles(applied);
    // The last record may so far be only in the page cache. Make it durable before RocksDB's tables
    // or anything else rely on it.
    last.rewrite(lastPosition, position);
    replay(nextRecord - 1, applied);
    WalFile.closeAll(files.subList(0, files.size() - 1));
    return new WriteAheadLog(directory.held(), fileBytes, last, position, nextRecord - 1);
  }

  /** Checks and replays the log as a start does, but writes to none of its files. */
  public static void inspect(
      String node,
      WalDirectory directory,
      UUID incarnation,
      long applied,
      long durableRecord,
      Replay replay)
      throws IOException, RocksDBException {
    WalRecovery recovery = new WalRecovery(node, directory, incarnation, durableRecord, replay);
    try {
      recovery.openFiles(applied, false);
      recovery.checkFiles(applied);
      recovery.replay(recovery.nextRecord - 1, applied);
    } finally {
      WalFile.closeAll(recovery.files);
    }
  }

  /** Finds the end of the intact records, and returns the last file. */
  private WalFile checkFiles(long applied) throws IOException {
    nextRecord = files.get(0).header().firstRecord();
    for (int i = 0; i < files.size(); i++) {
      checkContinues(i);
      findEnd(files.get(i), applied);
    }
    WalFile last = files.get(files.size() - 1);
    checkEnd(last, Math.max(applied, durableRecord));
    return last;
  }

  /**
   * Replays the records of a running storage, after RocksDB was reopened.
   *
   * @param directory the directory of the log's files
   * @param incarnation the incarnation of the files
   * @param applied the number of the last record that RocksDB has flushed, and that need not be
   *     replayed
   * @param last the number of the last record that is durable
   * @param replay receives the records after {@code applied}, up to {@code last}, in order
   */
  static void replay(
      WalDirectory directory, UUID incarnation, long applied, long last, Replay replay)
      throws IOException, RocksDBException {
    WalRecovery recovery = new WalRecovery("", directory, incarnation, last, replay);
    try {
      recovery.openFiles(applied, true);
      recovery.replay(last, applied);
    } finally {
      WalFile.closeAll(recovery.files);
    }
  }

  /** Opens the file that holds the first record after {@code applied}, and all later files. */
  private void openFiles(long applied, boolean writable) throws IOException {
    List<Path> paths = directory.files();
    for (int i = paths.size() - 1; i >= 0; i--) {
      WalFile file = writable ? WalFile.open(paths.get(i)) : WalFile.openReadOnly(paths.get(i));
      files.add(0, file);
      if (!file.header().incarnation().equals(incarnation)) {
        throw Corruption.of(file.path(), "it belongs to another data directory");
      }
      if (file.header().firstRecord() <= applied + 1) {
        return;
      }
    }
    throw Corruption.of(
        directory.path(),
        "no file has record " + (applied + 1) + ", the first one that the database lacks");
  }

  private void checkContinues(int i) {
    WalHeader header = files.get(i).header();
    boolean follows =
        header.fileNumber() == WalDirectory.number(files.get(i).path())
            && (i == 0 || header.fileNumber() == files.get(i - 1).header().fileNumber() + 1);
    if (!follows || header.firstRecord() != nextRecord) {
      throw Corruption.of(
          files.get(i).path(),
          "it is file "
              + header.fileNumber()
              + " and begins with record "
              + header.firstRecord()
              + ", but the intact records before it end at "
              + (nextRecord - 1));
    }
  }

  private void findEnd(WalFile file, long applied) throws IOException {
    WalReader reader = new WalReader(file);
    position = WalFile.FIRST_RECORD;
    lastPosition = position;
    while (true) {
      if (reader.find(position, nextRecord) == WalReader.Found.RECORD) {
        lastPosition = position;
        position = WalFile.end(position, reader.payload(position).remaining());
        nextRecord++;
        continue;
      }
      long after = skipCorruptRecords(reader, position, nextRecord, applied);
      if (after < 0) {
        return;
      }
      LOG.warn(
          "node={} skips a corrupted record that RocksDB's tables already contain; check this node's disk file={} record={} byte={}",
          node,
          file.path(),
          nextRecord,
          position);
      nextRecord = reader.number(after);
      position = after;
      lastPosition = after;
    }
  }

  /**
   * Skips corrupt records that RocksDB has already flushed, and finds the next record. The entries
   * in skipped records have their own checksums, and are repaired when they are read. A later
   * header must show where the corruption ends, because otherwise it could hide the log's last
   * records.
   *
   * @return the position of the next record, or -1 if the corruption may extend to a record that
   *     RocksDB has not flushed
   */
  private static long skipCorruptRecords(WalReader reader, long at, long number, long applied)
      throws IOException {
    long after = number <= applied ? reader.findHeaderAfterCorruptRecord(at, number) : -1;
    return after >= 0 && reader.number(after) <= applied + 1 ? after : -1;
  }

  private void replay(long last, long applied) throws IOException, RocksDBException {
    for (int i = 0; i < files.size(); i++) {
      boolean isLast = i == files.size() - 1;
      replay(files.get(i), isLast ? last + 1 : files.get(i + 1).header().firstRecord(), applied);
    }
    replay.finish();
  }

  private void replay(WalFile file, long until, long applied) throws IOException, RocksDBException {
    WalReader reader = new WalReader(file);
    long at = WalFile.FIRST_RECORD;
    long number = file.header().firstRecord();
    while (number < until) {
      if (reader.find(at, number) != WalReader.Found.RECORD) {
        at = skipCorruptRecords(reader, at, number, applied);
        if (at < 0) {
          throw new IOException(file.path() + " has changed while it was read");
        }
        number = reader.number(at);
        continue;
      }
      if (number > applied) {
        long start = at + WalFile.RECORD_HEADER_BYTES;
        replay.accept(number, file.header().fileNumber(), start, reader.payload(at));
      }
      at = WalFile.end(at, reader.length(at));
      number++;
    }
  }

  private void checkEnd(WalFile last, long expected) throws IOException {
    String intact =
        "its intact records end at number " + (nextRecord - 1) + ", at byte " + position;
    if (nextRecord <= expected) {
      throw Corruption.of(
          last.path(), intact + "; everything up to number " + expected + " had been synced");
    }
    WalReader reader = new WalReader(last);
    long later = reader.findLaterHeader(position, nextRecord);
    if (later >= 0) {
      throw Corruption.of(last.path(), intact + ", but a later one begins at byte " + later);
    }
    if (reader.find(position, nextRecord) == WalReader.Found.HEADER) {
      LOG.warn(
          "node={} drops a torn last write, which was never reported as durable file={} record={}",
          node,
          last.path(),
          nextRecord);
    }
  }
}
