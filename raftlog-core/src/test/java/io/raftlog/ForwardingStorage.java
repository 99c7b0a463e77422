package io.raftlog;

import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageListener;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Forwards to a storage in memory, so that a test can override single methods. */
class ForwardingStorage implements NodeStorage {
  private final MemoryStorage storage;

  ForwardingStorage(MemoryStorage storage) {
    this.storage = storage;
  }

  @Override
  public UUID open(String clusterId, NodeId nodeId) {
    return storage.open(clusterId, nodeId);
  }

  @Override
  public LogStorage openLog(String logId, StorageListener listener) {
    return storage.openLog(logId, listener);
  }

  @Override
  public Optional<KeyIndex> openKeyIndex(String logId, UUID formation) {
    return storage.openKeyIndex(logId, formation);
  }

  @Override
  public void dropKeyIndex(String logId) {
    storage.dropKeyIndex(logId);
  }

  @Override
  public boolean deleteLog(String logId) {
    return storage.deleteLog(logId);
  }

  @Override
  public Optional<Set<String>> logIds() {
    return storage.logIds();
  }

  @Override
  public CompletableFuture<Void> eraseRemoved() {
    return storage.eraseRemoved();
  }

  @Override
  public void close() {
    storage.close();
  }
}
