package io.raftlog.micrometer;

import io.raftlog.NodeId;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.StorageListener;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/** Wraps a storage, whose reads fail while the flag is set. A repair clears the flag. */
record CorruptibleStorage(NodeStorage storage, AtomicBoolean isCorrupt) implements NodeStorage {
  @Override
  public UUID open(String clusterId, NodeId nodeId) {
    return storage.open(clusterId, nodeId);
  }

  @Override
  public LogStorage openLog(String logId, StorageListener listener) {
    return new Log(storage.openLog(logId, listener), isCorrupt);
  }

  @Override
  public void close() {
    storage.close();
  }

  private record Log(LogStorage log, AtomicBoolean isCorrupt) implements LogStorage {
    @Override
    public List<ByteBuffer> read(long fromIndex, int maxBytes) {
      if (isCorrupt.get()) {
        throw StorageException.corrupted("bad checksum", null);
      }
      return log.read(fromIndex, maxBytes);
    }

    @Override
    public boolean canRepair() {
      return true;
    }

    @Override
    public void repair(long fromIndex, List<ByteBuffer> entries) {
      isCorrupt.set(false);
    }

    @Override
    public StoredState storedState() {
      return log.storedState();
    }

    @Override
    public void write(StorageWrite write) {
      log.write(write);
    }

    @Override
    public long indexOf(long offset) {
      return log.indexOf(offset);
    }
  }
}
