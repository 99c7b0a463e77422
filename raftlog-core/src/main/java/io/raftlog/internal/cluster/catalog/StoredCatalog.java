package io.raftlog.internal.cluster.catalog;

import io.raftlog.NodeStartException;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.Recovery;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores a node's copy of the {@link Catalog} (the cluster's logs and members), so that a starting
 * node knows its logs and peers before any replica runs. The copy is stored as the checkpoint of a
 * log without entries: a u32 CRC32C of the remaining bytes, followed by the {@link Copy}. That
 * log's hard state is the name of a log that is being replaced, or empty. Only one thread at a time
 * may use this class.
 */
public final class StoredCatalog {
  public static final String STORAGE_ID = ReplicaConfig.RESERVED_PREFIX + "node";

  /**
   * The stored contents: the catalog's state, and what this node has to remember with it.
   *
   * @param deleted the storage ids of deleted logs whose data may still be on disk
   * @param isRemoved whether this node was removed from the cluster
   */
  public record Copy(CatalogState state, List<String> deleted, boolean isRemoved) {}

  private final NodeStorage storage;
  private final WriteWaiter waiter = new WriteWaiter("restart the node");
  private @Nullable LogStorage log;
  private @Nullable ByteBuffer found;
  private String replacedLog = "";
  private long writeId;

  /** Creates the accessor for a storage that is already open. */
  public StoredCatalog(NodeStorage storage) {
    this.storage = storage;
  }

  /**
   * Reads the stored copy, and must be called before the first write. Blocks. If there is no copy
   * and the storage can list its logs, this method leaves the storage unchanged.
   *
   * @throws NodeStartException when the copy cannot be read or trusted
   */
  public Optional<Copy> read() {
    return readToReplace("");
  }

  /** Like {@link #read}, but allows an interrupted replacement of the given log. */
  public Optional<Copy> readToReplace(String logId) {
    try {
      openIfStored();
      if (!replacedLog.isEmpty() && !replacedLog.equals(logId)) {
        throw new NodeStartException(
            NodeStartException.Reason.OTHER,
            "log %s: its restore was interrupted; run `raftlog restore --log %s` again"
                .formatted(replacedLog, replacedLog),
            null);
      }
      return Optional.ofNullable(found).map(StoredCatalog::decode);
    } catch (MalformedEntryException | StorageException e) {
      throw Recovery.startFailure(STORAGE_ID, e);
    }
  }

  /**
   * Looks up the id under which a log is stored. The storage must be open, with no node running on
   * it. Call this at most once per storage.
   */
  public static String storageId(NodeStorage storage, String logId) {
    return new StoredCatalog(storage)
        .read()
        .flatMap(copy -> copy.state().log(logId))
        .map(CreatedLog::storageId)
        .orElse(logId);
  }

  private void openIfStored() {
    if (storage.logIds().map(ids -> ids.contains(STORAGE_ID)).orElse(true)) {
      open();
    }
  }

  private LogStorage open() {
    if (log == null) {
      log = storage.openLog(STORAGE_ID, waiter);
      StoredState stored = log.storedState();
      found = stored.checkpoint();
      if (stored.hardState() != null) {
        replacedLog = StandardCharsets.US_ASCII.decode(stored.hardState().duplicate()).toString();
      }
    }
    return log;
  }

  /** Decodes the checkpoint of {@link #STORAGE_ID}. */
  public static Copy decode(ByteBuffer stored) {
    if (stored.equals(restoring())) {
      throw new NodeStartException(
          NodeStartException.Reason.OTHER,
          "the restore of this storage was interrupted; run `raftlog restore` again",
          null);
    }
    return Fields.decode(
        stored,
        in -> {
          if (in.readInt() != Checkpoint.crc(stored.slice())) {
            throw new IOException("the checksum does not match");
          }
          return new Copy(
              CatalogState.read(in), Fields.readList(in, from -> from.readUTF()), in.readBoolean());
        });
  }

  /** Replaces the stored copy, and blocks until the write is durable. */
  public void write(Copy copy) throws IOException {
    ByteBuffer bytes =
        ByteBuffer.wrap(
            Fields.encode(
                out -> {
                  out.writeInt(0);
                  copy.state().write(out);
                  Fields.writeList(copy.deleted(), (id, to) -> to.writeUTF(id), out);
                  out.writeBoolean(copy.isRemoved());
                }));
    bytes.putInt(0, Checkpoint.crc(bytes));
    write(bytes);
  }

  /**
   * Whether the storage has no copy, or only the marker of an interrupted restore. Must be called
   * before the first write.
   */
  public boolean isVacant() {
    openIfStored();
    return found == null || found.equals(restoring());
  }

  /** Keeps a node from starting on this storage until the next {@link #write}. Blocks. */
  public void beginRestore() throws IOException {
    write(restoring());
  }

  /**
   * Keeps a node from starting while one of its logs is being replaced, until this method is called
   * with null. Blocks.
   */
  public void markReplacement(@Nullable String logId) throws IOException {
    ByteBuffer name = StandardCharsets.US_ASCII.encode(logId == null ? "" : logId);
    open().write(new StorageWrite(++writeId, name, 0, List.of(), null, 0));
    waiter.awaitDurable(writeId);
  }

  private static ByteBuffer restoring() {
    return StandardCharsets.US_ASCII.encode("incomplete restore");
  }

  private void write(ByteBuffer bytes) throws IOException {
    open().write(new StorageWrite(++writeId, null, 0, List.of(), bytes, 0));
    waiter.awaitDurable(writeId);
  }
}
