package io.raftlog.internal.backup;

import io.raftlog.ClusterBackup;
import io.raftlog.LogOptions;
import io.raftlog.internal.cluster.catalog.CatalogState;
import io.raftlog.internal.cluster.catalog.CreatedLog;
import io.raftlog.internal.cluster.catalog.StoredCatalog;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup of all logs from the storages of stopped nodes, using the most up-to-date copy of
 * each log. Owned by one thread.
 */
public final class StoppedBackup {
  /**
   * The storage of one node.
   *
   * @param open opens a log by its storage id; called at most once for each id
   */
  public record Source(Set<String> storageIds, Function<String, LogStorage> open) {
    /** Creates the source for an open storage. */
    public static Source of(NodeStorage storage) throws IOException {
      return new Source(
          storage
              .logIds()
              .orElseThrow(
                  () ->
                      new IOException("the storage cannot list its logs; export each by its name")),
          id -> storage.openLog(id, new WriteWaiter("export again")));
    }
  }

  private final List<Source> sources;
  private final boolean salvage;
  private final ArchiveWriter archive;
  private final List<String> omissions = new ArrayList<>();

  private StoppedBackup(List<Source> sources, boolean salvage, ArchiveWriter archive) {
    this.sources = sources;
    this.salvage = salvage;
    this.archive = archive;
  }

  /** See {@link ClusterBackup#exportStopped} and {@link ClusterBackup#salvage}. */
  public static ClusterBackup write(
      String clusterId, List<Source> sources, boolean salvage, OutputStream out)
      throws IOException {
    try (ArchiveWriter archive = new ArchiveWriter(out)) {
      StoppedBackup backup = new StoppedBackup(sources, salvage, archive);
      backup.addAll();
      return archive.finish(clusterId, backup.omissions);
    }
  }

  private void addAll() throws IOException {
    CatalogState catalog = newestCatalog();
    Set<String> plain = new TreeSet<>();
    sources.forEach(source -> plain.addAll(source.storageIds()));
    plain.removeIf(id -> id.startsWith(ReplicaConfig.RESERVED_PREFIX));
    Set<String> names = new TreeSet<>(plain);
    catalog.logs().forEach(log -> names.add(log.name()));
    if (names.isEmpty()) {
      throw new IOException("the storage has no logs; check the directory");
    }
    for (String name : names) {
      CreatedLog created = catalog.log(name).orElse(null);
      if (created == null) {
        add(name, name, null);
      } else {
        add(name, created.storageId(), created.template().options());
      }
      if (created != null && plain.contains(name)) {
        omissions.add(hidden(name));
      }
    }
  }

  static String hidden(String name) {
    return "log %s: the statically configured log is left out, because a log created at runtime has the same name"
        .formatted(name);
  }

  private CatalogState newestCatalog() throws IOException {
    try {
      return copies(StoredCatalog.STORAGE_ID).stream()
          .flatMap(log -> Stream.<ByteBuffer>ofNullable(log.storedState().checkpoint()))
          .map(stored -> StoredCatalog.decode(stored).state())
          .max(Comparator.comparingLong(CatalogState::revision))
          .orElseGet(() -> CatalogState.configured(Map.of()));
    } catch (StorageException | MalformedEntryException e) {
      throw new IOException(
          "the list of created logs cannot be read: %s; use another node's storage"
              .formatted(e.getMessage()),
          e);
    }
  }

  private List<LogStorage> copies(String storageId) {
    return sources.stream()
        .filter(source -> source.storageIds().contains(storageId))
        .map(source -> source.open().apply(storageId))
        .toList();
  }

  /** Adds a log to the archive. {@code options} is null unless the log was created at runtime. */
  private void add(String name, String storageId, @Nullable LogOptions options) throws IOException {
    LogCopies copies;
    IntactPart part;
    try {
      copies = new LogCopies(name, copies(storageId));
      part = salvage ? IntactPart.of(copies) : new IntactPart(copies.header(), null);
    } catch (StorageException | MalformedEntryException e) {
      if (!salvage) {
        throw LogExport.unreadable(name, e);
      }
      omissions.add("log %s is left out: %s".formatted(name, e.getMessage()));
      return;
    }
    try {
      archive.add(
          name,
          options != null,
          options,
          target ->
              LogExport.write(
                  part.header(), index -> copies.read(index, part.header().lastIndex()), target));
    } catch (StorageException | MalformedEntryException e) {
      throw LogExport.unreadable(name, e);
    }
    if (part.omission() != null) {
      omissions.add(part.omission());
    }
  }
}
