package io.raftlog.benchmarks.scenario;

import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.benchmarks.contender.AppendTarget;
import io.raftlog.benchmarks.contender.Contender;
import io.raftlog.benchmarks.load.AppendRun;
import io.raftlog.harness.Waiting;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * A subscription that follows the end of the log, and measures its throughput and delivery latency.
 */
final class Tail extends EachRecord {
  private static final long HIGHEST_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final int DIGITS = 3;

  private final Recorder lags = new Recorder(HIGHEST_NANOS, DIGITS);
  private final LongAdder delivered = new LongAdder();
  private final CompletableFuture<Void> failure;

  private Tail(CompletableFuture<Void> failure) {
    super(failure);
    this.failure = failure;
  }

  /**
   * Subscribes to the records that are appended from now on. They must be appended through {@link
   * #stamped}.
   */
  static Tail of(RaftLog log) {
    Tail tail = new Tail(new CompletableFuture<>());
    log.subscribe(StartAt.latest()).subscribe(tail);
    return tail;
  }

  /**
   * Wraps a target so that each payload contains the time of the append, after the record's number.
   */
  static AppendTarget stamped(AppendTarget target) {
    return new AppendTarget() {
      @Override
      public void awaitLeader() throws Exception {
        target.awaitLeader();
      }

      @Override
      public CompletableFuture<?> append(byte[] payload) {
        ByteBuffer.wrap(payload).putLong(Long.BYTES, System.nanoTime());
        return target.append(payload);
      }
    };
  }

  @Override
  void take(LogRecord record) {
    long lag = System.nanoTime() - record.payload().getLong(Long.BYTES);
    lags.recordValue(Math.min(Math.max(lag, 0), HIGHEST_NANOS));
    delivered.increment();
  }

  /**
   * Measures the subscription under a running load. Blocks for the given time, or longer if no
   * record has been delivered by then.
   */
  FigureMap measure(AppendRun load, Duration duration) throws InterruptedException {
    lags.reset();
    long before = delivered.sum();
    AppendRun.Window window =
        load.measure(
            () -> {
              Thread.sleep(duration.toMillis());
              Waiting.until(
                  "a delivery",
                  Contender.LEADER_LIMIT,
                  () -> delivered.sum() > before || failure.isDone());
            });
    long count = delivered.sum() - before;
    failure.getNow(null);
    Histogram histogram = lags.getIntervalHistogram();
    return new FigureMap()
        .put("delivered/s", FigureMap.perSecond(count, window.used().nanos()))
        .put("appends/s", FigureMap.perSecond(window.acknowledged(), window.used().nanos()))
        .put("lag p50 ms", FigureMap.millis(histogram.getValueAtPercentile(50)))
        .put("lag p99 ms", FigureMap.millis(histogram.getValueAtPercentile(99)));
  }
}
