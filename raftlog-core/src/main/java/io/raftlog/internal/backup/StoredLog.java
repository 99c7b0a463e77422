package io.raftlog.internal.backup;

import io.raftlog.LogBackup;
import io.raftlog.LogRecord;
import io.raftlog.internal.cluster.catalog.Catalog;
import io.raftlog.internal.cluster.catalog.CreatedLog;
import io.raftlog.internal.cluster.catalog.StoredCatalog;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ShiftedStorage;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StoredState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads a log on which no replica runs, and writes nothing to it. Owned by one thread. */
public final class StoredLog {
  private static final int READ_BYTES = 1 << 20;

  /**
   * The suffix that is added to the displayed name of a statically configured log if a log created
   * at runtime has the same name.
   */
  private static final String HIDDEN = "@builder";

  private final String name;
  private final LogStorage storage;
  private final Consumer<String> progress;

  /**
   * The logs of a node.
   *
   * @param storageIds the storage's id for each name that users know, sorted by name
   * @param problem why the logs created at runtime are listed by storage id instead of by name, or
   *     null
   */
  public record Names(Map<String, String> storageIds, @Nullable String problem) {}

  /** The offset range and the last entry of a log; {@link LogBackup} describes the fields. */
  public record Extent(
      long startOffset,
      long committedOffset,
      long endOffset,
      long lastTerm,
      long lastIndex,
      long lastTimestamp) {}

  /**
   * Creates a reader. {@code name} is one of {@link #names}, and {@code progress} receives a
   * progress message before each read.
   */
  public StoredLog(String name, LogStorage storage, Consumer<String> progress) {
    this.name = name;
    this.storage = storage;
    this.progress = progress;
  }

  /**
   * Maps storage ids to log names, using the node's copy of the catalog. Leaves deleted logs out.
   */
  public static Names names(Collection<String> storageIds, Function<String, LogStorage> open) {
    Map<String, String> names = new TreeMap<>();
    storageIds.forEach(id -> names.put(id, id));
    names.remove(FolderMemory.STORAGE_ID);
    if (names.remove(StoredCatalog.STORAGE_ID) == null) {
      return new Names(names, null);
    }
    try {
      ByteBuffer stored = open.apply(StoredCatalog.STORAGE_ID).storedState().checkpoint();
      if (stored != null) {
        StoredCatalog.Copy copy = StoredCatalog.decode(stored);
        copy.deleted().forEach(names::remove);
        copy.state().logs().forEach(log -> rename(log, names));
      }
      return new Names(names, null);
    } catch (StorageException | MalformedEntryException e) {
      return new Names(names, "the names of created logs cannot be read: " + e.getMessage());
    }
  }

  private static void rename(CreatedLog log, Map<String, String> names) {
    if (names.remove(log.storageId()) != null && names.put(log.name(), log.storageId()) != null) {
      names.put(log.name() + HIDDEN, log.name());
    }
  }

  public static boolean isCatalog(String name) {
    return name.equals(Catalog.LOG_ID);
  }

  public LogBackup export(BackupTarget target) throws IOException {
    return LogExport.ofStored(storage, name.replace(HIDDEN, ""), target);
  }

  /**
   * Checks every retained entry, the continuity of the entries, and the offset index.
   *
   * @throws StorageException when the log is corrupt or cannot be read
   */
  public Extent verify() {
    try {
      return replay(new ShiftedStorage(storage));
    } catch (MalformedEntryException e) {
      throw StorageException.corrupted(String.valueOf(e.getMessage()), e);
    }
  }

  private Extent replay(LogStorage log) {
    StoredState stored = log.storedState();
    ImportState.checkComplete(name, stored);
    LogReplay replay =
        new LogReplay(Objects.requireNonNullElse(stored.checkpoint(), ByteBuffer.allocate(0)));
    long commitIndex = ImportState.commitIndex(stored);
    long committed = replay.last().endOffset();
    while (replay.last().index() < stored.lastIndex()) {
      for (LogEntry entry : read(log, replay.last().index() + 1, stored.lastIndex())) {
        replay.add(entry.checkBody());
        EntryHeader header = entry.header();
        if (header.recordCount() > 0 && log.indexOf(header.firstOffset()) != entry.index()) {
          throw new MalformedEntryException("the index lacks offset " + header.firstOffset());
        }
        committed = entry.index() <= commitIndex ? header.endOffset() : committed;
      }
    }
    Checkpoint end = replay.finish();
    return new Extent(
        end.tables().trim().startOffset(),
        committed,
        end.endOffset(),
        replay.lastTerm(),
        end.appliedIndex(),
        end.timestamp());
  }

  /**
   * Passes up to {@code limit} stored records, starting at offset {@code from}, to {@code action}.
   * The action's second argument tells whether the record is known to be committed.
   */
  public void forEach(long from, long limit, BiConsumer<LogRecord, Boolean> action) {
    LogStorage log = new ShiftedStorage(storage);
    StoredState stored = log.storedState();
    ImportState.checkComplete(name, stored);
    long commitIndex = ImportState.commitIndex(stored);
    long index = Math.max(stored.firstIndex(), log.indexOf(from));
    long left = limit;
    while (left > 0 && index <= stored.lastIndex()) {
      for (LogEntry asStored : read(log, index, stored.lastIndex())) {
        LogEntry entry = asStored.decompressed();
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

  private List<LogEntry> read(LogStorage log, long index, long lastIndex) {
    progress.accept("%s: at entry %s of %s".formatted(name, index, lastIndex));
    return LogEntry.read(log, index, READ_BYTES);
  }
}
