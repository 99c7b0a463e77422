package io.raftlog.jdbc;

import java.sql.SQLException;

/**
 * Reports that one of raftlog's tables lacks its primary key, or has rows that the key would have
 * prevented. {@code pg_restore} creates and loads the tables before it adds their keys. The message
 * is complete, and names the repair.
 */
final class MissingKeyException extends SQLException {
  /** PostgreSQL's SQL state for an {@code ON CONFLICT} clause that matches no unique index. */
  static final String NO_MATCHING_KEY = "42P10";

  private static final String CARDINALITY_VIOLATION = "21000";
  private static final long serialVersionUID = 1;

  private MissingKeyException(String message, String state) {
    super(message, state);
  }

  static MissingKeyException beforeInsert(String table, String key) {
    return new MissingKeyException(
        "%s has no primary key, so no row was inserted; wait until the database restore has finished, or add the primary key (%s)"
            .formatted(table, key),
        NO_MATCHING_KEY);
  }

  static MissingKeyException ofDuplicates(String table) {
    return new MissingKeyException(
        "%s has duplicate rows, as after a restore under a running service. Stop the service and restore the database again. Or delete the duplicates, keeping the lowest mark in raftlog_mark and the highest next in raftlog_position, and add the missing primary keys"
            .formatted(table),
        CARDINALITY_VIOLATION);
  }
}
