package io.raftlog;

import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageListener;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * An in-memory disk with fault injection. It can hang, fail, corrupt data and lose unsynced writes
 * in a crash. Durable data survives a restart of the node.
 *
 * <p>This class is thread-safe, and depends only on the public API.
 */
final class ChaosDisk {
  private final Map<String, ChaosLog> logs = new TreeMap<>();
  private UUID incarnation;
  private String owner;
  private Handle open;

  /** Supplies the outcome of each erasure. */
  volatile Supplier<CompletableFuture<Void>> erasure =
      () -> CompletableFuture.completedFuture(null);

  /** The storage for the node's next start. */
  NodeStorage storage() {
    return new Handle();
  }

  /** Returns the stored state of a log, which is empty if the log was never opened. */
  ChaosLog log(String logId) {
    synchronized (logs) {
      return logs.computeIfAbsent(logId, id -> new ChaosLog());
    }
  }

  /** Returns the default log, which is the only log in most tests. */
  ChaosLog log() {
    return log(TestCluster.LOG);
  }

  /** Returns a copy with the same incarnation, like a volume snapshot. */
  ChaosDisk snapshot() {
    ChaosDisk copy = new ChaosDisk();
    synchronized (logs) {
      copy.incarnation = incarnation;
      copy.owner = owner;
      logs.forEach((id, log) -> log.copyTo(copy.log(id)));
    }
    return copy;
  }

  /** Simulates a power failure: unsynced writes are lost, and the node gets no more callbacks. */
  void crash() {
    synchronized (logs) {
      logs.values().forEach(ChaosLog::crash);
      open = null;
    }
  }

  private final class Handle implements NodeStorage {
    /** Holds the key indexes, which every start therefore rebuilds. */
    private final NodeStorage keyIndexes = new MemoryStorage();

    @Override
    public Optional<KeyIndex> openKeyIndex(String logId, UUID formation) {
      return keyIndexes.openKeyIndex(logId, formation);
    }

    @Override
    public CompletableFuture<Void> eraseRemoved() {
      return erasure.get();
    }

    @Override
    public void dropKeyIndex(String logId) {
      keyIndexes.dropKeyIndex(logId);
    }

    @Override
    public UUID open(String clusterId, NodeId nodeId) {
      synchronized (logs) {
        if (open != null) {
          throw new NodeStartException(
              NodeStartException.Reason.DIRECTORY_LOCKED, "this disk is in use", null);
        }
        String opener = clusterId + "/" + nodeId;
        if (incarnation == null) {
          incarnation = UUID.randomUUID();
          owner = opener;
        }
        if (!owner.equals(opener)) {
          throw new NodeStartException(
              NodeStartException.Reason.WRONG_NODE, "this disk is " + owner + "'s", null);
        }
        open = this;
        return incarnation;
      }
    }

    @Override
    public LogStorage openLog(String logId, StorageListener listener) {
      synchronized (logs) {
        if (open != this) {
          throw new StorageException("not open", null);
        }
        return log(logId).open(listener);
      }
    }

    @Override
    public void close() {
      synchronized (logs) {
        if (open == this) {
          logs.values().forEach(ChaosLog::close);
          open = null;
        }
      }
    }
  }
}
