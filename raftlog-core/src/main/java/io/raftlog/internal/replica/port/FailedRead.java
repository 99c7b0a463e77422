package io.raftlog.internal.replica.port;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A failed read of stored entries, with the callbacks that continue it. The loop calls either
 * {@code retry} or {@code giveUp}, unless the replica stops first.
 *
 * @param index the entry that could not be read
 * @param retry called when the entry has been repaired or trimmed
 * @param giveUp called if the repair failed; must stop the replica if it cannot continue without
 *     the entry
 * @param useCopy called before {@code giveUp} if another member sent intact entries, starting at
 *     {@code index}, that cannot be stored on this node; null if the reader cannot use them
 */
public record FailedRead(
    long index,
    Throwable cause,
    Runnable retry,
    Consumer<Throwable> giveUp,
    @Nullable Consumer<List<ByteBuffer>> useCopy) {
  /**
   * Creates a failed read that cannot use another member's copy directly, because it needs the
   * entry in this node's storage.
   */
  public FailedRead(long index, Throwable cause, Runnable retry, Consumer<Throwable> giveUp) {
    this(index, cause, retry, giveUp, null);
  }
}
