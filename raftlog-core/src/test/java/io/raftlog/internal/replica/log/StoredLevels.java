package io.raftlog.internal.replica.log;

import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageWrite;
import java.nio.ByteBuffer;
import java.util.List;

/** Lets tests in other packages change the feature level in a stored hard state. */
public final class StoredLevels {
  private StoredLevels() {}

  /**
   * Sets the highest used feature level in a stopped log's hard state. This simulates a log that
   * was written by a raftlog version with that feature level.
   */
  public static void use(NodeStorage storage, String logId, int level) {
    LogStorage log = storage.openLog(logId, new Journal(() -> {}));
    HardStateCodec.Stored old = HardStateCodec.decode(log.storedState().hardState());
    ByteBuffer changed =
        HardStateCodec.encode(
            new HardStateCodec.Stored(
                old.hardState(),
                old.commitIndex(),
                old.timeSteps(),
                level,
                old.storedByAll(),
                old.lineage()));
    log.write(new StorageWrite(1, changed, 0, List.of(), null, 0));
  }
}
