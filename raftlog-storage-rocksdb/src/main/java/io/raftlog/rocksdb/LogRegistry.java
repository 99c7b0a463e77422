package io.raftlog.rocksdb;

import io.raftlog.rocksdb.internal.index.Database;
import io.raftlog.rocksdb.internal.index.Layout;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Maps log ids to the numbers that identify the logs in RocksDB's keys. Stateless. */
final class LogRegistry {
  /**
   * A reserved log id that belongs to no log. Its value is the highest number of any deleted log,
   * which prevents that number from being reused.
   */
  static final String DELETED = "";

  private LogRegistry() {}

  /** A log's number, or empty when the log is new. Called within {@link Database#read}. */
  static OptionalInt numberOf(Database database, String logId) throws RocksDBException {
    byte[] number = database.metadata(Layout.logKey(logId));
    return number == null ? OptionalInt.empty() : OptionalInt.of(Layout.u32(number));
  }

  /** Whether a stored log was ever trimmed. */
  static boolean isAnyTrimmed(Database database) throws RocksDBException {
    for (int log : numbers(database).values()) {
      if (RecoveredLog.firstIndex(database, log) > 1) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the number for the next new log: one more than the highest number of any existing or
   * deleted log.
   */
  static int nextNumber(Database database) throws RocksDBException {
    return numbers(database).values().stream().reduce(Layout.NODE, Math::max) + 1;
  }

  /** Returns the number of each log by log id, including the reserved id {@link #DELETED}. */
  static Map<String, Integer> numbers(Database database) throws RocksDBException {
    Map<String, Integer> numbers = new TreeMap<>();
    try (RocksIterator iterator = database.iterator(database.metadata())) {
      iterator.seek(Layout.metadataKey(Layout.NODE, Layout.KIND_LOG));
      while (iterator.isValid() && Layout.isOf(iterator.key(), Layout.NODE, Layout.KIND_LOG)) {
        numbers.put(Layout.logIdOf(iterator.key()), Layout.u32(iterator.value()));
        iterator.next();
      }
      iterator.status();
    }
    return numbers;
  }
}
