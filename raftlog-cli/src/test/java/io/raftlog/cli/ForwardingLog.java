package io.raftlog.cli;

import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.util.List;

/** Forwards to a log in memory, so that a test can override single methods. */
class ForwardingLog implements LogStorage {
  private final LogStorage log;

  ForwardingLog(LogStorage log) {
    this.log = log;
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
  public List<ByteBuffer> read(long fromIndex, int maxBytes) {
    return log.read(fromIndex, maxBytes);
  }

  @Override
  public long indexOf(long offset) {
    return log.indexOf(offset);
  }
}
