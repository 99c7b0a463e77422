package io.raftlog.benchmarks.scenario;

import io.raftlog.NodeId;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageListener;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the syncs of a storage that has one log and no key index. The storage notifies a log once
 * for each sync, however many of the log's writes the sync covers.
 *
 * @param storage the storage that does the work
 * @param syncs the count, which several storages may share
 */
record SyncCounter(NodeStorage storage, LongAdder syncs) implements NodeStorage {
  @Override
  public UUID open(String clusterId, NodeId nodeId) {
    return storage.open(clusterId, nodeId);
  }

  @Override
  public LogStorage openLog(String logId, StorageListener listener) {
    return storage.openLog(
        logId,
        new StorageListener() {
          @Override
          public void onDurable(long writeId) {
            syncs.increment();
            listener.onDurable(writeId);
          }

          @Override
          public void onFailure(long writeId, Throwable cause) {
            listener.onFailure(writeId, cause);
          }
        });
  }

  @Override
  public void close() {
    storage.close();
  }
}
