package io.raftlog.benchmarks.scenario;

import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.StartAt;
import io.raftlog.benchmarks.contender.Payloads;
import java.util.concurrent.CompletableFuture;

/** Reads a log from its start on one node, and checks every record. */
final class Reading {
  /** The options of each read. */
  private static final ReadOptions MANY = ReadOptions.DEFAULT.withMaxRecords(1_000);

  private Reading() {}

  /**
   * The results of reading the log once.
   *
   * @param records the number of records
   * @param wrong the number of records whose payload differs from what was appended at their offset
   * @param nanos the duration
   */
  record Pass(long records, long wrong, long nanos) {}

  /** Reads up to the end that the node knows, with consecutive reads. Blocks. */
  static Pass readAll(RaftLog log, Payloads payloads) {

    long startNanos = System.nanoTime();
    long wrong = 0;
    long offset = 0;
    ReadResult result;
    do {
      result = log.read(offset, MANY).join();
      wrong += wrong(result, payloads);
      offset = result.nextOffset();
    } while (!result.records().isEmpty());
    return new Pass(offset, wrong, System.nanoTime() - startNanos);
  }

  /** Counts the records whose payload differs from what was appended at their offset. */
  static long wrong(ReadResult result, Payloads payloads) {
    return result.records().stream()
        .filter(record -> payloads.verify(record.payloadBytes()) != record.offset())
        .count();
  }

  /** Subscribes from the start of the log until {@code records} records were delivered. Blocks. */
  static Pass subscribeToAll(RaftLog log, Payloads payloads, long records) {
    CompletableFuture<Pass> done = new CompletableFuture<>();
    long startNanos = System.nanoTime();
    log.subscribe(StartAt.earliest())
        .subscribe(
            new EachRecord(done) {
              private long wrong;

              @Override
              void take(LogRecord record) {
                wrong += payloads.verify(record.payloadBytes()) == record.offset() ? 0 : 1;
                if (record.offset() == records - 1) {
                  cancel();
                  done.complete(new Pass(records, wrong, System.nanoTime() - startNanos));
                }
              }
            });
    return done.join();
  }
}
