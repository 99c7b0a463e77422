package io.raftlog.internal.replica.log;

import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StorageWrite;
import io.raftlog.spi.StoredState;
import java.util.List;

/** Gives an untrimmed log the checkpoint that an earlier build would have left. */
public final class EarlierCheckpoints {
  private EarlierCheckpoints() {}

  /** Replaces the stored checkpoint with one that does not know the log's size. */
  public static void forgetSize(LogStorage log) {
    StoredState stored = log.storedState();
    Checkpoint old = Checkpoint.decode(stored.checkpoint());
    Checkpoint unmeasured =
        new Checkpoint(
            old.appliedIndex(),
            old.endOffset(),
            old.timestamp(),
            old.logTimeNanos(),
            old.membership(),
            old.tables(),
            SparseIndex.unmeasuredUpTo(old.appliedIndex(), old.endOffset(), old.logTimeNanos()),
            old.timeSteps());
    log.write(new StorageWrite(1, stored.hardState(), 0, List.of(), unmeasured.encode(), 0));
  }
}
