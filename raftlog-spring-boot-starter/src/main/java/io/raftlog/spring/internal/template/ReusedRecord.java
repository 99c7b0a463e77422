package io.raftlog.spring.internal.template;

import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.SequenceReusedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Reads the record that first used a request id or sequence number, to compare it with a retry. */
final class ReusedRecord {
  private ReusedRecord() {}

  static CompletableFuture<LogRecord> read(RaftLog log, SequenceReusedException reused) {
    long offset = reused.offset();
    return log.read(offset, ReadOptions.DEFAULT.withMaxRecords(1).withAtLeast(offset + 1))
        .thenApply(found -> found.records().get(0));
  }

  /**
   * Returns the failure of a call whose record could not be read. A temporary failure makes the
   * caller retry. Otherwise the log's rejection stands, for example if a client may not read.
   */
  static CompletionException failureOfCall(Throwable ofRead, SequenceReusedException reused) {
    Failure failure = Failure.of(ofRead);
    return new CompletionException(
        failure.retry() == Failure.Retry.NEVER ? reused : failure.cause());
  }
}
