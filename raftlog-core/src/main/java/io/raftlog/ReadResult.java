package io.raftlog;

import java.util.List;

/**
 * The committed records that a read found, in order and without a gap. In the log of a {@link
 * StateMachine}, the offsets of snapshots and timers are left out. A read of {@linkplain
 * ReadOptions#withKey(String) one key} leaves out the other records.
 *
 * @param records the records from the requested offset on; empty at the end of the log
 * @param nextOffset the offset to read next
 * @param startOffset the first offset that is retained
 * @param endOffset the end of what this node knew to be committed, exclusive
 */
public record ReadResult(
    List<LogRecord> records, long nextOffset, long startOffset, long endOffset) {
  /** Makes the list unmodifiable. */
  public ReadResult {
    records = List.copyOf(records);
  }
}
