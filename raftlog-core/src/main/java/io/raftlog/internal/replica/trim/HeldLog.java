package io.raftlog.internal.replica.trim;

import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.spi.LogStorage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A view of a running log up to one committed index, for an export. The view is a <i>hold</i> on
 * the entries: the node does not delete those that are still to be read. One thread reads and
 * closes the view; the loop thread calls {@link #deletableIndex}.
 */
public final class HeldLog implements AutoCloseable {
  /**
   * The time after which a reader that makes no progress loses its hold, so that a stalled export
   * cannot fill the disk.
   */
  static final long MAX_STALL_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final LogStorage storage;
  private final ByteBuffer checkpoint;
  private final long baseIndex;
  private final long durableIndex;

  /** The entries after {@link #durableIndex}: committed, but perhaps not in this storage yet. */
  private final List<LogEntry> unwritten;

  private volatile long passedIndex;
  private volatile boolean isRenewed;
  private long seenIndex = -1;
  private long seenNanos;

  HeldLog(
      LogStorage storage,
      ByteBuffer checkpoint,
      long baseIndex,
      long durableIndex,
      List<LogEntry> unwritten) {
    this.storage = storage;
    this.checkpoint = checkpoint;
    this.baseIndex = baseIndex;
    this.durableIndex = durableIndex;
    this.unwritten = unwritten;
  }

  /** The encoded checkpoint at {@link #lastIndex}. */
  public ByteBuffer checkpoint() {
    return checkpoint;
  }

  /** The last entry that the node had deleted when the hold began. */
  public long baseIndex() {
    return baseIndex;
  }

  public long lastIndex() {
    return durableIndex + unwritten.size();
  }

  /**
   * Reads entries starting at {@code fromIndex}, and allows the node to delete all earlier entries.
   * Blocks.
   */
  public List<LogEntry> read(long fromIndex, int maxBytes) {
    releaseBefore(fromIndex);
    return peek(fromIndex, maxBytes);
  }

  /** Allows the node to delete the entries before an index. */
  public void releaseBefore(long index) {
    passedIndex = index - 1;
  }

  /**
   * Reads entries starting at any index, without allowing the node to delete earlier entries.
   * Blocks.
   */
  public List<LogEntry> peek(long fromIndex, int maxBytes) {
    if (fromIndex > durableIndex) {
      return unwritten.subList((int) (fromIndex - durableIndex - 1), unwritten.size());
    }
    return LogEntry.read(storage, fromIndex, maxBytes).stream()
        .filter(entry -> entry.index() <= durableIndex)
        .toList();
  }

  /** Restarts the stall timeout. The reader calls this while it is busy with another log. */
  public void renew() {
    isRenewed = true;
  }

  /** The last entry that may be deleted; {@link Long#MAX_VALUE} once the hold has ended. */
  long deletableIndex(long nowNanos) {
    long passed = passedIndex;
    if (passed != seenIndex || isRenewed) {
      isRenewed = false;
      seenIndex = passed;
      seenNanos = nowNanos;
    }
    return nowNanos - seenNanos < MAX_STALL_NANOS ? passed : Long.MAX_VALUE;
  }

  @Override
  public void close() {
    passedIndex = Long.MAX_VALUE;
  }
}
