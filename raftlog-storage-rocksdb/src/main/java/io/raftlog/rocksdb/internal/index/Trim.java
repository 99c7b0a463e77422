package io.raftlog.rocksdb.internal.index;

/**
 * A trim of a log, which removed everything before an index and an offset.
 *
 * @param logNumber the log's number
 * @param firstIndex the index of the first entry that is left
 * @param firstOffset the first offset that is left
 */
public record Trim(int logNumber, long firstIndex, long firstOffset) {}
