package io.raftlog.internal.backup;

import io.raftlog.LogOptions;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.log.ImportState;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.ShiftedStorage;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.StoredState;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One log of a running node, up to the entry at which its backup ends.
 *
 * @param created whether the log was created at runtime
 * @param options null for a stored log that no builder names
 * @param captured an encoded checkpoint at or before {@code capturedIndex}
 * @param capturedIndex the index whose committed offsets are safe to restore
 * @param commitIndex the last entry that is known to be committed. It is lower than {@code
 *     lastIndex} only for a stored log that no builder names
 * @param checkpoint the newest encoded checkpoint, whose base is that of {@code captured}
 * @param entries reads the entries after that base
 * @param release allows the node to delete the entries before an index, if they are trimmed
 */
public record LogCut(
    String name,
    String formation,
    boolean created,
    @Nullable LogOptions options,
    ByteBuffer captured,
    long capturedIndex,
    long commitIndex,
    long lastIndex,
    ByteBuffer checkpoint,
    LogExport.Entries entries,
    LongConsumer release) {

  /** Describes a log on which no replica runs. Returns null if the log has no entries. */
  public static @Nullable LogCut ofStored(String name, LogStorage storage) {
    LogStorage log = new ShiftedStorage(storage);
    StoredState stored = log.storedState();
    ImportState.checkComplete(name, stored);
    ByteBuffer checkpoint =
        Objects.requireNonNullElse(stored.checkpoint(), Checkpoint.empty().encode());
    long last = stored.lastIndex();
    return last == 0
        ? null
        : new LogCut(
            name,
            ImportState.hardState(stored).formation().toString(),
            false,
            null,
            checkpoint,
            last,
            ImportState.commitIndex(stored),
            last,
            checkpoint,
            index ->
                LogEntry.read(log, index, LogExport.READ_BYTES).stream()
                    .filter(entry -> entry.index() <= last)
                    .toList(),
            index -> {});
  }
}
