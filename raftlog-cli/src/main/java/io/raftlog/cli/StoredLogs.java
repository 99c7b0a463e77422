package io.raftlog.cli;

import io.raftlog.LogBackup;
import io.raftlog.LogRecord;
import io.raftlog.internal.backup.BackupTarget;
import io.raftlog.internal.backup.LogExport;
import io.raftlog.internal.backup.LogReplay;
import io.raftlog.internal.cluster.catalog.Catalog;
import io.raftlog.internal.cluster.catalog.CreatedLog;
import io.raftlog.internal.cluster.catalog.StoredCatalog;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ShiftedStorage;
import io.raftlog.rocksdb.StoppedDirectory;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StoredState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads the logs in a stopped node's directory. Owned by the main thread. */
final class StoredLogs implements Closeable {
  private static final int READ_BYTES = 1 << 20;

  /** Marks a builder's log whose name a created log has taken. */
  private static final String HIDDEN = "@builder";

  final StoppedDirectory directory;
  private final Terminal terminal;
  private @Nullable String catalogProblem;

  /** The storage's name for each name that users know. */
  private final Map<String, String> names = new TreeMap<>();

  /** The extent of a log in a directory or a file; see {@link LogBackup}. */
  record Summary(
      String log,
      long startOffset,
      long committedOffset,
      long endOffset,
      long lastTerm,
      long lastIndex,
      long lastTimestamp,
      @Nullable String checksum) {
    static Summary of(LogBackup file) {
      return new Summary(
          file.logId(),
          file.startOffset(),
          file.committedOffset(),
          file.endOffset(),
          file.lastTerm(),
          file.lastIndex(),
          file.lastTimestamp().toEpochMilli(),
          file.checksum());
    }

    static void printTable(List<Summary> logs, Terminal terminal) {
      terminal.table(
          "LOG START COMMITTED END LAST-TERM LAST-INDEX LAST-WRITE",
          logs.stream()
              .map(
                  s ->
                      List.of(
                          s.log,
                          s.startOffset,
                          s.committedOffset,
                          s.endOffset,
                          s.lastTerm,
                          s.lastIndex,
                          s.lastTimestamp == 0 ? "-" : Values.time(s.lastTimestamp)))
              .toList());
      logs.stream()
          .filter(s -> s.checksum != null)
          .forEach(s -> terminal.text("Checksum: " + s.checksum));
    }

    void print(Terminal terminal) {
      terminal.data(this);
      printTable(List.of(this), terminal);
    }
  }

  StoredLogs(Path path, Terminal terminal) throws IOException {
    this.terminal = terminal;
    this.directory = StoppedDirectory.open(path);
    try {
      directory.logIds().forEach(id -> names.put(id, id));
      if (names.remove(StoredCatalog.STORAGE_ID) != null) {
        nameCreatedLogs();
      }
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  private void nameCreatedLogs() {
    try {
      ByteBuffer stored = directory.log(StoredCatalog.STORAGE_ID).storedState().checkpoint();
      if (stored != null) {
        StoredCatalog.Copy copy = StoredCatalog.decode(stored);
        copy.deleted().forEach(names::remove);
        copy.state().logs().forEach(this::rename);
      }
    } catch (StorageException | MalformedEntryException e) {
      catalogProblem = "the names of created logs cannot be read: " + e.getMessage();
      terminal.note(catalogProblem);
    }
  }

  private void rename(CreatedLog log) {
    if (names.remove(log.storageId()) != null && names.put(log.name(), log.storageId()) != null) {
      names.put(log.name() + HIDDEN, log.name());
    }
  }

  Optional<String> catalogProblem() {
    return Optional.ofNullable(catalogProblem);
  }

  /** All logs, with the catalog's own. */
  Set<String> names() {
    return names.keySet();
  }

  LogBackup export(String log, BackupTarget target) throws IOException {
    if (log.equals(Catalog.LOG_ID)) {
      throw new Failure(
          Exit.FAILED, log + " describes this cluster, and must not be imported into another one");
    }
    return LogExport.ofStored(storage(log), log.replace(HIDDEN, ""), target);
  }

  private LogStorage storage(String log) {
    String stored = names.get(log);
    if (stored == null) {
      throw new Failure(Exit.FAILED, "the directory has no log \"" + log + "\", only " + names());
    }
    return directory.log(stored);
  }

  /** Checks every retained entry, that each continues the one before, and the index of offsets. */
  Summary verify(String log) {
    LogStorage storage = new ShiftedStorage(storage(log));
    StoredState stored = storage.storedState();
    ImportState.checkComplete(log, stored);
    LogReplay replay =
        new LogReplay(Objects.requireNonNullElse(stored.checkpoint(), ByteBuffer.allocate(0)));
    long commitIndex = ImportState.commitIndex(stored);
    long committed = replay.last().endOffset();
    while (replay.last().index() < stored.lastIndex()) {
      for (LogEntry entry : read(log, storage, replay.last().index() + 1, stored.lastIndex())) {
        replay.add(entry.checkBody());
        EntryHeader header = entry.header();
        if (header.recordCount() > 0 && storage.indexOf(header.firstOffset()) != entry.index()) {
          throw new MalformedEntryException("the index lacks offset " + header.firstOffset());
        }
        committed = entry.index() <= commitIndex ? header.endOffset() : committed;
      }
    }
    Checkpoint end = replay.finish();
    return new Summary(
        log,
        end.tables().trim().startOffset(),
        committed,
        end.endOffset(),
        replay.lastTerm(),
        end.appliedIndex(),
        end.timestamp(),
        null);
  }

  /** Passes stored records from an offset on, each with whether it is known to be committed. */
  void forEach(String log, long from, long limit, BiConsumer<LogRecord, Boolean> action) {
    LogStorage storage = new ShiftedStorage(storage(log));
    StoredState stored = storage.storedState();
    ImportState.checkComplete(log, stored);
    long commitIndex = ImportState.commitIndex(stored);
    long index = Math.max(stored.firstIndex(), storage.indexOf(from));
    long left = limit;
    while (left > 0 && index <= stored.lastIndex()) {
      for (LogEntry entry : read(log, storage, index, stored.lastIndex())) {
        EntryHeader header = entry.header();
        for (long at = Math.max(from, header.firstOffset()); at < header.endOffset(); at++) {
          if (!entry.isInternal(at) && left-- > 0) {
            action.accept(entry.record(at), index <= commitIndex);
          }
        }
        index++;
      }
    }
  }

  private List<LogEntry> read(String log, LogStorage storage, long index, long lastIndex) {
    terminal.progress(log + ": at entry " + index + " of " + lastIndex);
    return LogEntry.read(storage, index, READ_BYTES);
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }
}
