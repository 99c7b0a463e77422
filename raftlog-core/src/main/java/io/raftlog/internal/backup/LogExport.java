package io.raftlog.internal.backup;

import io.raftlog.LogBackup;
import io.raftlog.internal.cluster.catalog.StoredCatalog;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ShiftedStorage;
import io.raftlog.internal.replica.trim.ExportHolds;
import io.raftlog.internal.replica.trim.HeldLog;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StoredState;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports a log: writes a checkpoint (its saved metadata, such as committed offsets) and the
 * retained entries to a file, both in the format in which they are stored.
 */
public final class LogExport {
  private static final Logger LOG = LoggerFactory.getLogger(LogExport.class);
  static final int READ_BYTES = 1 << 20;

  /** Reads a log's stored entries, starting at an index. */
  public interface Entries {
    List<LogEntry> from(long index) throws IOException;
  }

  private LogExport() {}

  /** See {@link LogBackup#export}. */
  public static LogBackup ofRunning(ExportHolds holds, ExportWaits waits, BackupTarget file)
      throws IOException {
    String logId = waits.logId();
    try (HeldLog log = hold(holds, waits)) {
      BackupHeader header =
          new BackupHeader(logId, log.lastIndex(), log.lastIndex(), log.checkpoint());
      return write(header, repairing(index -> log.read(index, READ_BYTES), holds, waits), file);
    } catch (StorageException | MalformedEntryException e) {
      throw failedRead(logId, e);
    }
  }

  static IOException failedRead(String logId, RuntimeException e) {
    return failure(logId, e.getMessage() + "; retry the export, or use another node", e);
  }

  static HeldLog hold(ExportHolds holds, ExportWaits waits) throws IOException {
    CompletableFuture<HeldLog> hold = holds.hold();
    try {
      return waits.await(hold);
    } catch (InterruptedIOException e) {
      var unused = hold.thenAccept(HeldLog::close);
      throw e;
    }
  }

  /**
   * Wraps a source of entries so that, if a read finds a corrupted entry, the entry is fetched from
   * another member and the read is retried.
   */
  static Entries repairing(Entries entries, ExportHolds holds, ExportWaits waits) {
    return index -> {
      try {
        return entries.from(index);
      } catch (StorageException | MalformedEntryException e) {
        if (waits.await(holds.repair(index, e))) {
          return entries.from(index);
        }
        throw failure(
            waits.logId(),
            "%s; the entry could not be repaired, so export on another node. If that fails too, `raftlog status` gives the remedy"
                .formatted(e.getMessage()),
            e);
      }
    };
  }

  /** See {@link LogBackup#exportStopped}. The caller must have opened the storage. */
  public static LogBackup ofStopped(NodeStorage storage, String logId, Path file)
      throws IOException {
    try {
      return ofStored(
          storage.openLog(StoredCatalog.storageId(storage, logId), new WriteWaiter("export again")),
          logId,
          BackupTarget.of(file));
    } catch (StorageException e) {
      throw unreadable(logId, e);
    }
  }

  /** Exports a log on which no replica runs. Writes nothing to its storage. */
  static LogBackup ofStored(LogStorage storage, String logId, BackupTarget file)
      throws IOException {
    try {
      LogStorage log = new ShiftedStorage(storage);
      StoredState stored = log.storedState();
      ImportState.checkComplete(logId, stored);
      if (stored.lastIndex() == 0) {
        throw failure(
            logId, "the storage does not have it; check the directory and the name", null);
      }
      ByteBuffer checkpoint =
          Objects.requireNonNullElse(stored.checkpoint(), ByteBuffer.allocate(0));
      BackupHeader header =
          new BackupHeader(logId, ImportState.commitIndex(stored), stored.lastIndex(), checkpoint);
      return write(header, index -> LogEntry.read(log, index, READ_BYTES), file);
    } catch (StorageException | MalformedEntryException e) {
      throw unreadable(logId, e);
    }
  }

  static LogBackup write(BackupHeader header, Entries entries, BackupTarget file)
      throws IOException {
    LogBackup backup =
        file.write(
            (name, out) ->
                copy(entries, new BackupScan("export", name, header), new BackupWriter(out)));
    LOG.info("log={} exported: {}", header.logId(), backup);
    return backup;
  }

  private static LogBackup copy(Entries entries, BackupScan scan, BackupWriter writer)
      throws IOException {
    writer.writeHeader(scan.header);
    while (scan.hasNext()) {
      for (LogEntry entry : entries.from(scan.nextIndex())) {
        scan.add(entry);
        writer.writeBlock(entry.bytes());
      }
    }
    return scan.summary(writer.writeChecksum());
  }

  static IOException failure(String logId, String problem, @Nullable Throwable cause) {
    return new IOException("log %s was not exported: %s".formatted(logId, problem), cause);
  }

  static IOException unreadable(String logId, RuntimeException e) {
    return failure(
        logId,
        "%s; use another node's storage. If no intact copy exists, `raftlog backup --dir --salvage` keeps only the records before the corruption"
            .formatted(e.getMessage()),
        e);
  }
}
