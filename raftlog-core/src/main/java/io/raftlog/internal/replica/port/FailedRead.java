package io.raftlog.internal.replica.port;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read of stored entries that has failed. The loop calls {@code retry} or {@code giveUp}, unless
 * the replica stops first.
 *
 * @param index the entry that could not be read
 * @param retry called when the entry has been repaired, or is trimmed
 * @param giveUp called if the repair failed; must stop the replica if it cannot continue without
 *     the entry
 * @param useCopy called before {@code giveUp} with another member's entries from the index on, if
 *     they cannot be stored here; null if the reader has no use for them
 */
public record FailedRead(
    long index,
    Throwable cause,
    Runnable retry,
    Consumer<Throwable> giveUp,
    @Nullable Consumer<List<ByteBuffer>> useCopy) {
  /** A read that needs the entry in this node's storage. */
  public FailedRead(long index, Throwable cause, Runnable retry, Consumer<Throwable> giveUp) {
    this(index, cause, retry, giveUp, null);
  }
}
