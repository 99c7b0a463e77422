package io.raftlog.rocksdb.internal.index;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Buffers the RocksDB key-value pairs of recent appends, such as entry locations, so that they can
 * be written together. One RocksDB write for many appends needs much less CPU time than one write
 * for each append. A crash loses nothing, because the appends are already synced to raftlog's own
 * write-ahead log, which is replayed at startup.
 *
 * <p>Owned by the writer thread, except that any thread may call {@link #keysOfLog}.
 *
 * <p>Reads find the keys here even if the disk is full. The writer passes them to RocksDB every
 * {@code LoggedCommits.CHECK_INTERVAL_NANOS} or {@code Database.MAX_PENDING_KEYS} while it is busy,
 * after {@code BatchWriter.IDLE_INTERVAL_MILLIS} without a write, and before any other change or a
 * new file of the write-ahead log.
 */
final class PendingKeys {
  private final Queue<KeyValue> keys = new ConcurrentLinkedQueue<>();
  private int count;
  private long lastRecord;

  /** Adds the keys of the write-ahead log record with the given number. */
  void add(List<KeyValue> added, long record) {
    keys.addAll(added);
    count += added.size();
    lastRecord = record;
  }

  int count() {
    return count;
  }

  long lastRecord() {
    return lastRecord;
  }

  /** Returns one log's keys in a column family, in the order in which they were appended. */
  List<KeyValue> keysOfLog(Family family, int logNumber) {
    List<KeyValue> found = new ArrayList<>();
    for (KeyValue pending : keys) {
      if (pending.family().code() == family.code()
          && Layout.logNumberOf(pending.key()) == logNumber) {
        found.add(pending);
      }
    }
    return found;
  }

  /**
   * Adds the keys to a batch. Every append replaces its log's hard state, so only the last value of
   * each metadata key is added.
   */
  void addTo(WriteBatch batch, Family metadata) throws RocksDBException {
    Map<ByteBuffer, KeyValue> lastValues = new HashMap<>();
    for (KeyValue pending : keys) {
      if (pending.family().code() == metadata.code()) {
        lastValues.put(ByteBuffer.wrap(pending.key()), pending);
      } else {
        pending.addTo(batch);
      }
    }
    for (KeyValue last : lastValues.values()) {
      last.addTo(batch);
    }
  }
}
