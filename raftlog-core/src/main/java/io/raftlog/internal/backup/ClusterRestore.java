package io.raftlog.internal.backup;

import io.raftlog.ClusterBackup;
import io.raftlog.internal.cluster.catalog.CatalogState;
import io.raftlog.internal.cluster.catalog.CreatedLog;
import io.raftlog.internal.cluster.catalog.LogTemplate;
import io.raftlog.internal.cluster.catalog.StoredCatalog;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.internal.replica.log.ReplicatedTables;
import io.raftlog.internal.replica.log.ShiftedStorage;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StoredState;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a cluster's backup into the storage of one node. Owned by one thread.
 *
 * <ol>
 *   <li>Check that the storage is empty, or contains only an earlier restore of this backup.
 *   <li>Replace the node's copy of the catalog (the cluster's list of logs and members) with a
 *       marker, which prevents the node from starting.
 *   <li>Import each missing log. A log created at runtime is stored under its storage id.
 *   <li>Replace the marker with the list of the logs created at runtime.
 * </ol>
 */
public final class ClusterRestore {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterRestore.class);

  private record Opened(LogStorage log, WriteWaiter waiter, StoredState stored) {}

  private final NodeStorage storage;
  private final ClusterSource source;
  private final CatalogState catalog;
  private final Map<String, Opened> opened = new HashMap<>();

  /**
   * A value derived from the backup's checksum. It becomes part of the id that identifies each log
   * to its peers (its formation id), so that members restored from different backups cannot
   * bootstrap a log together.
   */
  private final long origin;

  private ClusterRestore(NodeStorage storage, ClusterSource source) {
    this.storage = storage;
    this.source = source;
    this.origin = LogImport.origin(source.manifest().checksum());
    Map<String, LogTemplate> created = new LinkedHashMap<>();
    source.manifest().logs().stream()
        .filter(Manifest.Log::created)
        .forEach(log -> created.put(log.name(), Objects.requireNonNull(log.options())));
    this.catalog = CatalogState.restored(created);
  }

  /**
   * See {@link ClusterBackup#restore}. The caller must have opened the storage and verified the
   * source.
   */
  public static void into(NodeStorage storage, ClusterSource source) throws IOException {
    try {
      new ClusterRestore(storage, source).run();
    } catch (StorageException e) {
      throw LogImport.failure(e);
    }
    LOG.warn(
        "offsets will be reused: records appended after the backup are missing, and new records will get their offsets. If your own code stores offsets, lower them to at most the committed end of the restored log before you start the service. Do not edit raftlog's database tables; for those, see docs/operate/database-restore.md. checksum={}",
        source.manifest().checksum());
    source
        .manifest()
        .omissions()
        .forEach(omission -> LOG.warn("the backup is incomplete: {}", omission));
  }

  private void run() throws IOException {
    Map<String, Manifest.Log> logs = new LinkedHashMap<>();
    for (Manifest.Log log : source.manifest().logs()) {
      logs.put(catalog.log(log.name()).map(CreatedLog::storageId).orElse(log.name()), log);
    }
    Map<String, Manifest.Log> missing = missing(logs);
    StoredCatalog stored = new StoredCatalog(storage);
    StoredCatalog.Copy copy = new StoredCatalog.Copy(catalog, List.of(), false);
    if (!stored.isVacant()) {
      if (!missing.isEmpty() || stored.read().filter(copy::equals).isEmpty()) {
        throw inUse("the catalog of a cluster");
      }
      return;
    }
    stored.beginRestore();
    for (Map.Entry<String, Manifest.Log> log : missing.entrySet()) {
      Opened target = open(log.getKey());
      source.read(
          "restore",
          log.getValue(),
          reader ->
              new LogImport(reader, target.log(), target.waiter())
                  .run(origin, ClusterRestore::dropDeadLetterHolds));
    }
    stored.write(copy);
  }

  /**
   * Returns the logs that are not restored yet, by storage id, and throws if the storage contains
   * other data. If the storage can list its logs, this check creates no log in it.
   */
  private Map<String, Manifest.Log> missing(Map<String, Manifest.Log> logs) {
    Map<String, Manifest.Log> missing = new LinkedHashMap<>(logs);
    for (String id : storage.logIds().orElse(logs.keySet())) {
      if (id.equals(StoredCatalog.STORAGE_ID)) {
        continue;
      }
      Manifest.Log log = logs.get(id);
      StoredState stored = open(id).stored();
      if (log != null && isRestored(stored, log)) {
        missing.remove(id);
      } else if (!ImportState.isVacant(stored) || (log == null && ImportState.isUnused(stored))) {
        throw inUse("log " + (log == null ? id : log.name()));
      }
    }
    return missing;
  }

  private boolean isRestored(StoredState stored, Manifest.Log log) {
    long ofFile = LogImport.origin(log.checksum()) ^ origin;
    return ImportState.isUnused(stored, ofFile)
        || ImportState.isUnused(stored, LogImport.tableOrigin(ofFile));
  }

  private Opened open(String storageId) {
    return opened.computeIfAbsent(
        storageId,
        id -> {
          WriteWaiter waiter = new WriteWaiter("restore again");
          LogStorage log = storage.openLog(id, waiter);
          return new Opened(log, waiter, new ShiftedStorage(log).storedState());
        });
  }

  private static IllegalStateException inUse(String what) {
    return new IllegalStateException(
        "the storage already has %s, and nothing was changed; start the node to use the existing data, or restore into an empty directory"
            .formatted(what));
  }

  /**
   * Removes the internal subscriptions that mark a move to a dead-letter log as unfinished. A
   * consumer that finds such a marker completes the move by skipping the failed record in the
   * source log. After a restore, that could lose a record:
   *
   * <ol>
   *   <li>The source log is backed up at its end, offset 7.
   *   <li>Record 7 is appended, fails, and is copied to the dead-letter log.
   *   <li>The dead-letter log is backed up while that move is still marked as unfinished.
   *   <li>After the restore, a new record gets offset 7, and the consumer skips it to complete the
   *       move.
   * </ol>
   */
  private static void dropDeadLetterHolds(ReplicatedTables tables) {
    PositionTable positions = tables.positions();
    positions.groups(SubscriptionKind.HOLD::equals).slices().forEach(positions::drop);
  }
}
