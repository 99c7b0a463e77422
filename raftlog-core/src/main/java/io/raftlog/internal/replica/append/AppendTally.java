package io.raftlog.internal.replica.append;

import io.raftlog.RaftLogException;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.replica.port.Probe;

/**
 * Aggregates successful appends, so that observers are called once per batch. Owned by the loop
 * thread.
 */
final class AppendTally {
  private final AppendAccumulator accumulator;
  private int appends;
  private long records;
  private long bytes;
  private int duplicates;

  AppendTally(AppendAccumulator accumulator) {
    this.accumulator = accumulator;
  }

  void succeeded(PendingAppend.Records append, boolean isNew) {
    if (append.stopwatch != null) {
      append.stopwatch.committed();
    }
    if (accumulator.probe() == null) {
      return;
    }
    if (isNew) {
      appends++;
      records += append.payloadCrcs.length;
      bytes += append.reservedBytes;
    } else {
      duplicates++;
    }
  }

  void failed(PendingAppend append, RaftLogException cause) {
    // The caller reports a reused explicit sequence number, unless it recognizes a retry.
    if (append instanceof PendingAppend.Records records
        && !(cause instanceof SequenceReusedException && records.registration == 0)) {
      accumulator.reportFailure(cause);
    }
  }

  void report() {
    if (appends + duplicates == 0) {
      return;
    }
    Probe probe = accumulator.probe();
    if (probe != null) {
      probe.appended(appends, records, bytes, duplicates);
    }
    appends = 0;
    records = 0;
    bytes = 0;
    duplicates = 0;
  }
}
