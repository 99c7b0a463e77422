package io.raftlog.rocksdb.internal.index;

import org.rocksdb.BlockBasedTableConfig;

/** Pins the format of table files, so that every supported RocksDB reads them. Stateless. */
public final class TableFormat {
  /** RocksDB raises its default from time to time, which would prevent a downgrade. */
  private static final int VERSION = 6;

  private TableFormat() {}

  /** Returns a new table configuration with the pinned format. */
  public static BlockBasedTableConfig pinned() {
    BlockBasedTableConfig table = new BlockBasedTableConfig().setFormatVersion(VERSION);
    try {
      // From 11.1, RocksDB flags index blocks with evenly spaced keys, even in format 6. Older
      // versions report the flag as corruption. A negative threshold turns the flag off.
      BlockBasedTableConfig.class
          .getMethod("setUniformCvThreshold", double.class)
          .invoke(table, -1.0);
    } catch (NoSuchMethodException ignored) {
      // This RocksDB predates the flag.
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "cannot set RocksDB's table format; use a supported version of rocksdbjni", e);
    }
    return table;
  }
}
