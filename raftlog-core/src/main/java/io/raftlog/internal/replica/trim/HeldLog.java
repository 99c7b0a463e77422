package io.raftlog.internal.replica.trim;

import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.spi.LogStorage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A running log as it was at one committed index. The node deletes none of the entries that are
 * still to be read. One thread reads and closes; the loop thread calls {@link #deletableIndex}.
 */
public final class HeldLog implements AutoCloseable {
  /** The hold of a reader that stalls for this long ends, so that it cannot fill the disk. */
  static final long MAX_STALL_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final LogStorage storage;
  private final ByteBuffer checkpoint;
  private final long durableIndex;

  /** The entries after {@link #durableIndex}: committed, but perhaps not in this storage yet. */
  private final List<LogEntry> unwritten;

  private volatile long passedIndex;
  private volatile boolean isRenewed;
  private long seenIndex = -1;
  private long seenNanos;

  HeldLog(LogStorage storage, ByteBuffer checkpoint, long durableIndex, List<LogEntry> unwritten) {
    this.storage = storage;
    this.checkpoint = checkpoint;
    this.durableIndex = durableIndex;
    this.unwritten = unwritten;
  }

  /** The encoded checkpoint at {@link #lastIndex}. */
  public ByteBuffer checkpoint() {
    return checkpoint;
  }

  public long lastIndex() {
    return durableIndex + unwritten.size();
  }

  /** Reads the next entries, and releases the earlier ones. Blocks. */
  public List<LogEntry> read(long fromIndex, int maxBytes) {
    passedIndex = fromIndex - 1;
    return peek(fromIndex, maxBytes);
  }

  /** Reads entries at any index, and releases none. Blocks. */
  public List<LogEntry> peek(long fromIndex, int maxBytes) {
    if (fromIndex > durableIndex) {
      return unwritten.subList((int) (fromIndex - durableIndex - 1), unwritten.size());
    }
    return LogEntry.read(storage, fromIndex, maxBytes).stream()
        .filter(entry -> entry.index() <= durableIndex)
        .toList();
  }

  /** Records that the reader is busy with another log, and has not stalled. */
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
