package io.raftlog.internal.replica.append;

import io.raftlog.internal.format.entry.RunCursor;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The leader's memory of the keys that it has appended most recently, committed or not. The sender
 * of a conditional append has checked its keys up to some offset, and the leader checks the rest of
 * the log here. The memory begins with a term's first conditional append, so other logs do not pay
 * for it. Owned by the loop thread.
 *
 * <p>An append may be refused needlessly, after which its sender checks again. It is never accepted
 * wrongly.
 */
final class RecentKeys {
  private static final long NOT_BEGUN = -1;

  private final int maxKeys;

  /** The offset of each key's last record, by the key's hash, oldest first. */
  private final Map<Long, Long> lastOffsets = new LinkedHashMap<>();

  /** The offset from which the keys of all records are remembered. */
  private long fromOffset = NOT_BEGUN;

  RecentKeys(int maxKeys) {
    this.maxKeys = maxKeys;
  }

  /** Whether no key of a conditional run has a record at or after the run's checked offset. */
  boolean areUnchanged(RunCursor run, long endOffset) {
    if (fromOffset == NOT_BEGUN) {
      fromOffset = endOffset;
    }
    long checkedOffset = run.firstSequence();
    if (checkedOffset < fromOffset || checkedOffset > endOffset) {
      return false;
    }
    for (int at = run.recordsFrom(); at < run.runEnd(); at = run.after(at)) {
      Long last = lastOffsets.get(hash(run.key(at)));
      if (last != null && last >= checkedOffset) {
        return false;
      }
    }
    return true;
  }

  /** Remembers the keys of accepted records, which begin at the byte position {@code from}. */
  void add(RunCursor run, int from, int count, long firstOffset) {
    if (fromOffset == NOT_BEGUN) {
      return;
    }
    for (int i = 0, at = from; i < count; i++, at = run.after(at)) {
      ByteBuffer key = run.key(at);
      if (key != null) {
        remember(hash(key), firstOffset + i);
      }
    }
  }

  private void remember(Long hash, long offset) {
    lastOffsets.remove(hash);
    lastOffsets.put(hash, offset);
    if (lastOffsets.size() > maxKeys) {
      Iterator<Long> oldest = lastOffsets.values().iterator();
      fromOffset = oldest.next() + 1;
      oldest.remove();
    }
  }

  /** Returns a key's FNV-1a hash. A collision can only cause a needless refusal. */
  private static long hash(@Nullable ByteBuffer key) {
    long hash = 0xcbf29ce484222325L;
    while (key != null && key.hasRemaining()) {
      hash = (hash ^ (key.get() & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }
}
