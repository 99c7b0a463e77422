package io.raftlog.internal.consumer.delivery;

import io.raftlog.LogRecord;
import io.raftlog.internal.consumer.call.ConsumeCall;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a record has waited for the delay of {@link io.raftlog.ConsumeOptions#withDelay}. A
 * record's timestamp may be far in the future, so this class also measures on the monotonic clock
 * how long each offset has been in the log. Used only by the serial tasks of its {@code
 * GroupConsumer}.
 */
final class DueTimes {
  /**
   * The number of times that the log's end offset is sampled within one delay period. This bounds
   * the number of samples kept.
   */
  private static final int SAMPLES = 64;

  private record Sample(long endOffset, long nanos) {}

  private final ConsumeCall call;
  private final long delayNanos;
  private final ArrayDeque<Sample> samples = new ArrayDeque<>(0);

  /** All records before this offset have been in the log for the whole delay. */
  private long dueBefore;

  DueTimes(ConsumeCall call) {
    this.call = call;
    this.delayNanos = call.options().delay().toNanos();
  }

  /** Samples the log's end offset. Must be called regularly while the consumer has a backlog. */
  void sample() {
    if (delayNanos == 0) {
      return;
    }
    long endOffset = call.log().endOffset();
    long now = call.nowNanos();
    while (!samples.isEmpty() && now - samples.element().nanos >= delayNanos) {
      dueBefore = samples.remove().endOffset;
    }
    if (samples.isEmpty() || now - samples.getLast().nanos >= delayNanos / SAMPLES) {
      samples.add(new Sample(endOffset, now));
    }
  }

  /** Counts the records at the start of a list that are due. */
  int countDue(List<LogRecord> records) {
    return delayNanos == 0
        ? records.size()
        : (int) records.stream().takeWhile(record -> nanosUntilDue(record) <= 0).count();
  }

  /**
   * Returns the time until a record is due. The record's age is taken from its timestamp or from
   * the samples of the end offset, whichever makes it older.
   */
  long nanosUntilDue(LogRecord record) {
    // A timestamp is rounded down, so the record may be up to a millisecond younger.
    long ageNanos =
        TimeUnit.MILLISECONDS.toNanos(call.ports().wallMillis() - record.timestamp() - 1);
    if (record.offset() < dueBefore || ageNanos >= delayNanos) {
      return 0;
    }
    long seenNanos =
        samples.stream()
            .filter(sample -> sample.endOffset > record.offset())
            .mapToLong(sample -> call.nowNanos() - sample.nanos)
            .findFirst()
            .orElse(0);
    return delayNanos - Math.max(ageNanos, seenNanos);
  }
}
