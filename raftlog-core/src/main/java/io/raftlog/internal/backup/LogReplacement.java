package io.raftlog.internal.backup;

import io.raftlog.LogBackup;
import io.raftlog.internal.cluster.catalog.CreatedLog;
import io.raftlog.internal.cluster.catalog.StoredCatalog;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ShiftedStorage;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StoredState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces one log of a stopped member, whose other logs stay. Owned by one thread.
 *
 * <ol>
 *   <li>Verify the new contents, and count the member's records that they lack.
 *   <li>Export the member's log, unless the backup folder has all its records.
 *   <li>Store a marker outside the log, which keeps the node from starting. With an empty log and
 *       its old incarnation, the member could vote for a leader that lacks committed records.
 *   <li>Delete the log, import the new contents under its storage id, and remove the marker.
 * </ol>
 */
public final class LogReplacement {
  private static final Logger LOG = LoggerFactory.getLogger(LogReplacement.class);

  /** Keeps the replaced log. */
  public interface Archive {
    /** Returns the offset up to which a formation of the log can be restored already, or 0. */
    long endOffset(String formation);

    /** Durably stores the export of a member's log, which has this formation. Returns its path. */
    Path save(NodeStorage member, String formation, String name, BackupTarget.Content export)
        throws IOException;
  }

  /**
   * What the replacement does to one member.
   *
   * @param droppedRecords the application's records that the member stores from {@code droppedFrom}
   *     on. Includes records that the member does not know to be committed
   * @param unsavedRecords the application's records that the backup folder lacks
   * @param saved the export of the replaced log; null in a preview, or if none was needed
   */
  public record Effect(
      long droppedRecords, long droppedFrom, long unsavedRecords, @Nullable Path saved) {}

  /** The log as it will be. */
  public final LogBackup contents;

  private final ExportReader.Source source;
  private final AssembledLog.@Nullable Input input;
  private final boolean undoesTrims;
  private final Archive archive;

  private LogReplacement(
      ExportReader.Source source,
      AssembledLog.@Nullable Input input,
      boolean undoesTrims,
      Archive archive)
      throws IOException {
    this.contents = source.read("verification", LogImport::readAll);
    this.source = source;
    this.input = input;
    this.undoesTrims = undoesTrims;
    this.archive = archive;
  }

  public static LogReplacement of(AssembledLog log, boolean undoesTrims, Archive archive)
      throws IOException {
    return new LogReplacement(log::read, log.input, undoesTrims, archive);
  }

  /** Replaces a log by an export, such as a saved log. Saves the replaced log beside the export. */
  public static LogReplacement of(Path file, String logId) throws IOException {
    Archive beside =
        new Archive() {
          @Override
          public long endOffset(String formation) {
            return 0;
          }

          @Override
          public Path save(
              NodeStorage member, String formation, String name, BackupTarget.Content export)
              throws IOException {
            BackupTarget.of(file.resolveSibling(name)).write(export);
            return file.resolveSibling(name);
          }
        };
    LogReplacement replacement =
        new LogReplacement(
            (activity, pass) -> BackupReader.read(activity, file, pass), null, false, beside);
    if (!replacement.contents.logId().equals(logId)) {
      throw new IOException(
          "%s is an export of log %s, not of %s"
              .formatted(file, replacement.contents.logId(), logId));
    }
    return replacement;
  }

  /** Whether this undoes trims, and records that the offsets in databases stay valid. */
  public boolean recordsUnchangedEnd() {
    return undoesTrims
        && input != null
        && input
            .checkpoint()
            .tables()
            .positions()
            .earlierFormations()
            .endOf(UUID.fromString(input.formation()))
            .isPresent();
  }

  /**
   * Checks that a member's log can be replaced, and changes nothing.
   *
   * @param stored the member's log, or null if it has none
   */
  public Effect preview(@Nullable LogStorage stored) throws IOException {
    if (stored == null && input != null && input.created()) {
      throw new IllegalStateException(
          "the member has no log %s, and nothing was changed; start the members, run `raftlog logs create %s`, and stop them again"
              .formatted(contents.logId(), contents.logId()));
    }
    LogStorage log = stored == null ? null : new ShiftedStorage(stored);
    StoredState state = log == null ? null : log.storedState();
    if (log == null
        || state == null
        || ImportState.isVacant(state)
        || ImportState.isUnused(state)) {
      return new Effect(0, contents.endOffset(), 0, null);
    }
    String formation = ImportState.hardState(state).formation().toString();
    boolean continues =
        (input != null && input.formation().equals(formation)) || hasEnd(log, state);
    long from = continues ? contents.endOffset() : firstOffset(log, state);
    long dropped = countRecords(log, state, from);
    if (undoesTrims && dropped > 0) {
      throw new IllegalStateException(
          "the member has %s records of log %s that the newest restore point lacks, and nothing was changed; start the members, stop the log's writers, run `raftlog backup`, and try again"
              .formatted(dropped, contents.logId()));
    }
    long unsaved = dropped == 0 ? 0 : countRecords(log, state, archive.endOffset(formation));
    return new Effect(dropped, from, unsaved, null);
  }

  private static long firstOffset(LogStorage log, StoredState state) {
    return state.lastIndex() < state.firstIndex()
        ? 0
        : LogEntry.read(log, state.firstIndex(), 1).get(0).header().firstOffset();
  }

  /** Whether a log has the last entry of the new contents, as it may after an earlier restore. */
  private boolean hasEnd(LogStorage log, StoredState state) {
    long index = contents.lastIndex();
    return index >= state.firstIndex()
        && index <= state.lastIndex()
        && LogEntry.read(log, index, 1).get(0).header().timestamp()
            == contents.lastTimestamp().toEpochMilli();
  }

  /** Counts the records from an offset on, except internal records that can still be read. */
  private static long countRecords(LogStorage log, StoredState state, long from) {
    if (state.lastIndex() < state.firstIndex()) {
      return state.checkpoint() == null
          ? 0
          : Math.max(0, Checkpoint.decode(state.checkpoint()).endOffset() - from);
    }
    long count = LogEntry.read(log, state.lastIndex(), 1).get(0).header().endOffset() - from;
    long index = Math.max(state.firstIndex(), log.indexOf(from));
    try {
      while (count > 0 && index <= state.lastIndex()) {
        for (LogEntry stored : LogEntry.read(log, index, LogExport.READ_BYTES)) {
          LogEntry entry = stored.decompressed();
          long first = Math.max(from, entry.header().firstOffset());
          count -=
              LongStream.range(first, entry.header().endOffset()).filter(entry::isInternal).count();
          index++;
        }
      }
    } catch (StorageException | MalformedEntryException e) {
      // The restore may be meant to replace this corrupt entry.
    }
    return Math.max(0, count);
  }

  /** See {@link LogBackup#replace}. The caller must have opened the storage. */
  public Effect apply(NodeStorage node, String nodeId) throws IOException {
    String name = contents.logId();
    try {
      StoredCatalog catalog = new StoredCatalog(node);
      String storageId =
          catalog
              .readToReplace(name)
              .flatMap(copy -> copy.state().log(name))
              .map(CreatedLog::storageId)
              .orElse(name);
      boolean isStored =
          !storageId.equals(name) || node.logIds().map(ids -> ids.contains(name)).orElse(true);
      WriteWaiter waiter = new WriteWaiter("restore the log again");
      LogStorage old = isStored ? node.openLog(storageId, waiter) : null;
      Effect effect = preview(old);
      Path saved = old != null && effect.unsavedRecords() > 0 ? save(node, old, nodeId) : null;
      catalog.markReplacement(name);
      if (!node.deleteLog(storageId)) {
        catalog.markReplacement(null);
        throw new IOException("the storage cannot delete logs; restore into an empty storage");
      }
      LogStorage empty = node.openLog(storageId, waiter);
      source.read("restore", reader -> store(new LogImport(reader, empty, waiter)));
      catalog.markReplacement(null);
      LOG.warn(
          "node={} log={} was replaced. Do the same for every member, then start them all. endOffset={} droppedRecords={} saved={} checksum={}",
          nodeId,
          name,
          contents.endOffset(),
          effect.droppedRecords(),
          saved,
          contents.checksum());
      return new Effect(
          effect.droppedRecords(), effect.droppedFrom(), effect.unsavedRecords(), saved);
    } catch (StorageException e) {
      throw LogImport.failure(e);
    }
  }

  private LogBackup store(LogImport log) throws IOException {
    return undoesTrims ? log.runKeepingOffsets() : log.run(0, tables -> {});
  }

  private Path save(NodeStorage node, LogStorage old, String nodeId) throws IOException {
    String name = contents.logId();
    LogCopies copy = new LogCopies(name, List.of(old));
    IntactPart part = IntactPart.of(copy);
    if (part.omission() != null) {
      LOG.warn("the saved copy of the replaced log is incomplete: {}", part.omission());
    }
    long lastIndex = part.header().lastIndex();
    return archive.save(
        node,
        ImportState.hardState(new ShiftedStorage(old).storedState()).formation().toString(),
        "%s-%s-%s.backup".formatted(name, nodeId, System.currentTimeMillis()),
        (file, out) ->
            LogExport.write(
                part.header(), index -> copy.read(index, lastIndex), BackupTarget.of(out)));
  }
}
