package io.raftlog.rocksdb;

import io.raftlog.rocksdb.index.Database;
import io.raftlog.rocksdb.index.Layout;
import java.util.OptionalInt;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Finds the numbers of logs in the database. Stateless. */
final class LogRegistry {
  private LogRegistry() {}

  /** A log's number, or empty when the log is new. Called within {@link Database#read}. */
  static OptionalInt numberOf(Database database, String logId) throws RocksDBException {
    byte[] number = database.metadata(Layout.logKey(logId));
    return number == null ? OptionalInt.empty() : OptionalInt.of(Layout.u32(number));
  }

  /** Whether a stored log was ever trimmed. */
  static boolean isAnyTrimmed(Database database) throws RocksDBException {
    for (int log = nextNumber(database) - 1; log > Layout.NODE; log--) {
      if (RecoveredLog.firstIndex(database, log) > 1) {
        return true;
      }
    }
    return false;
  }

  /** The number for the next new log: one more than the highest that a log has. */
  static int nextNumber(Database database) throws RocksDBException {
    int last = Layout.NODE;
    try (RocksIterator iterator = database.iterator(database.metadata())) {
      iterator.seek(Layout.metadataKey(Layout.NODE, Layout.KIND_LOG));
      while (iterator.isValid() && Layout.isOf(iterator.key(), Layout.NODE, Layout.KIND_LOG)) {
        last = Math.max(last, Layout.u32(iterator.value()));
        iterator.next();
      }
      iterator.status();
    }
    return last + 1;
  }
}
