package io.raftlog.internal.replica.log;

import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageWrite;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lets tests in other packages read or remove the feature level in a stored hard state. */
public final class StoredLevels {
  private StoredLevels() {}

  public static ByteBuffer without(ByteBuffer hardState) {
    HardStateCodec.Stored stored = HardStateCodec.decode(hardState);
    return HardStateCodec.encode(
        new HardStateCodec.Stored(stored.hardState(), stored.commitIndex(), stored.timeSteps()));
  }

  public static void drop(NodeStorage storage, String logId) {
    LogStorage log = storage.openLog(logId, new Journal(() -> {}));
    ByteBuffer hardState = log.storedState().hardState();
    if (hardState != null) {
      log.write(new StorageWrite(1, without(hardState), 0, List.of(), null, 0));
    }
  }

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
                old.hardState(), old.commitIndex(), old.timeSteps(), old.reached(), level));
    log.write(new StorageWrite(1, changed, 0, List.of(), null, 0));
  }

  public static int of(@Nullable ByteBuffer hardState) {
    return hardState == null ? 0 : HardStateCodec.decode(hardState).reached().level();
  }
}
