package io.raftlog.cli;

import io.raftlog.NodeId;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.KeyIndex;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageListener;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** A storage in memory whose methods a test can override. It does not support erasure. */
class TestStorage implements NodeStorage {
  private final MemoryStorage memory = new MemoryStorage();

  @Override
  public UUID open(String clusterId, NodeId nodeId) {
    return memory.open(clusterId, nodeId);
  }

  @Override
  public LogStorage openLog(String logId, StorageListener listener) {
    return memory.openLog(logId, listener);
  }

  @Override
  public Optional<KeyIndex> openKeyIndex(String logId, UUID formation) {
    return memory.openKeyIndex(logId, formation);
  }

  @Override
  public void dropKeyIndex(String logId) {
    memory.dropKeyIndex(logId);
  }

  @Override
  public boolean deleteLog(String logId) {
    return memory.deleteLog(logId);
  }

  @Override
  public Optional<Set<String>> logIds() {
    return memory.logIds();
  }

  @Override
  public void close() {
    memory.close();
  }
}
