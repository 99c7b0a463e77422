package io.raftlog.rocksdb;

import io.raftlog.spi.StoredState.TermStart;
import java.util.List;

/**
 * The changes to a log's RocksDB keys that one write causes.
 *
 * @param removeFrom the first truncated index, where the write's entries begin
 * @param removeTo the end of the truncated indexes, exclusive; removeFrom when there are none
 * @param trimFrom the log's first index before the write
 * @param trimTo the log's first index after the write
 * @param droppedTerms the term starts (a term and its first index) that are removed
 * @param addedTerms term starts that are added, after the removal
 */
record LogKeyChange(
    long removeFrom,
    long removeTo,
    long trimFrom,
    long trimTo,
    List<TermStart> droppedTerms,
    List<TermStart> addedTerms) {
  boolean truncates() {
    return removeTo > removeFrom;
  }

  boolean trims() {
    return trimTo > trimFrom;
  }
}
