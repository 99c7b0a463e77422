package io.raftlog.internal.backup;

import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.support.WriteWaiter;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageWrite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers, in a member's storage, the backup folders in which the member has seen a restore point
 * of its cluster. After a restart, the member can therefore tell an unmounted folder from a new
 * folder, and recognizes its folder even if all of its logs were restored. Thread-safe. The methods
 * block, and need an open storage.
 *
 * <p>The reserved log has a single ordinary entry, so a release that does not know the log finds no
 * damage when it verifies the directory. The entry has one record: a list, as {@link Fields}, of
 * each folder's location and formation ids.
 */
public final class FolderMemory {
  static final String STORAGE_ID = ReplicaConfig.RESERVED_PREFIX + "backup";

  /** An application may add points to a new folder every day. The oldest folders are forgotten. */
  static final int MAX_FOLDERS = 32;

  private static final Logger LOG = LoggerFactory.getLogger(FolderMemory.class);

  private record Folder(String location, List<String> formations) {}

  private final NodeStorage storage;
  private final ReentrantLock lock = new ReentrantLock();
  private final WriteWaiter waiter = new WriteWaiter("restart the node");
  private @Nullable LogStorage log;
  private @Nullable List<Folder> folders;
  private long writeId;

  /** Does not access the storage. */
  public FolderMemory(NodeStorage storage) {
    this.storage = storage;
  }

  /** Whether the folder at a location has had a point of this member's cluster. */
  public boolean contains(String location) {
    return folders().stream().anyMatch(folder -> folder.location().equals(location));
  }

  /** Returns the formation ids of all folders, because a folder can move to another location. */
  public Set<String> formations() {
    return folders().stream()
        .flatMap(folder -> folder.formations().stream())
        .collect(Collectors.toSet());
  }

  /** Durably stores the formation ids of a folder's newest point, if they have changed. */
  public void remember(String location, List<String> formations) throws IOException {
    Folder folder = new Folder(location, formations);
    lock.lock();
    try {
      List<Folder> next = new ArrayList<>(folders());
      if (next.contains(folder)) {
        return;
      }
      next.removeIf(other -> other.location().equals(location));
      next.add(folder);
      next = List.copyOf(next.subList(Math.max(0, next.size() - MAX_FOLDERS), next.size()));
      open().write(new StorageWrite(++writeId, null, 1, List.of(encode(next).stored()), null, 0));
      waiter.awaitDurable(writeId);
      folders = next;
    } finally {
      lock.unlock();
    }
  }

  private List<Folder> folders() {
    lock.lock();
    try {
      if (folders == null) {
        boolean isStored = storage.logIds().map(ids -> ids.contains(STORAGE_ID)).orElse(true);
        folders = isStored && open().storedState().lastIndex() > 0 ? read() : List.of();
      }
      return folders;
    } finally {
      lock.unlock();
    }
  }

  private LogStorage open() {
    if (log == null) {
      log = storage.openLog(STORAGE_ID, waiter);
    }
    return log;
  }

  private static LogEntry encode(List<Folder> folders) {
    byte[] fields =
        Fields.encode(
            out ->
                Fields.writeList(
                    folders,
                    (folder, to) -> {
                      to.writeUTF(folder.location());
                      Fields.writeList(folder.formations(), (id, same) -> same.writeUTF(id), to);
                    },
                    out));
    EntryDraft draft = new EntryDraft(0);
    int unused = draft.append(ProducerId.of("folders"), 0, 0, RecordBodies.copyOf(fields));
    ByteBuffer body = draft.finish();
    return LogEntry.seal(new EntryHeader(EntryKind.RECORDS, body.limit(), 1, 1, 1, 0, 0, 0), body);
  }

  private List<Folder> read() {
    try {
      return Fields.decode(
          ByteBuffer.wrap(LogEntry.read(open(), 1, 1).get(0).record(0).payloadBytes()),
          in ->
              Fields.readList(
                  in,
                  from -> new Folder(from.readUTF(), Fields.readList(from, id -> id.readUTF()))));
    } catch (RuntimeException e) {
      if (!LogEntry.isCorruption(e)) {
        throw e;
      }
      LOG.warn("the stored list of backup folders is corrupted, and will be replaced", e);
      return List.of();
    }
  }
}
