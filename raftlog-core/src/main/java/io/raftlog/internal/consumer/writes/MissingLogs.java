package io.raftlog.internal.consumer.writes;

import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Timings;
import io.raftlog.internal.replica.port.LogDroppedException;
import io.raftlog.internal.shared.Causes;
import io.raftlog.internal.support.UnknownLogException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The logs that a consumer's handler has found missing, and since when. A log that has been missing
 * for {@link Timings#MISSING_LOG_NANOS} was probably deleted, so its records use attempts, and no
 * longer block the records for other logs. Thread-safe.
 */
public final class MissingLogs {
  /** Beyond this number, the log that has been missing for the longest time is forgotten. */
  static final int MAX_LOGS = 1_024;

  private final ConsumeCall call;
  private final Map<String, Long> sinceNanos = new ConcurrentHashMap<>();

  /** Used only by {@link #forgetCreated}. */
  private long checkedNanos;

  public MissingLogs(ConsumeCall call) {
    this.call = call;
    this.checkedNanos = call.nowNanos();
  }

  /**
   * Records a failure, and returns whether its cause is a log that has been missing for too long.
   *
   * @param writtenLog the log of the write that has failed, or null if the failure is not a write's
   */
  public boolean isLongMissing(Throwable failure, @Nullable String writtenLog) {
    String logId =
        Causes.of(failure)
            .map(cause -> missingLog(cause, writtenLog))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    if (logId == null) {
      return false;
    }
    long now = call.nowNanos();
    long since = sinceNanos.computeIfAbsent(logId, any -> now);
    if (sinceNanos.size() > MAX_LOGS) {
      sinceNanos.entrySet().stream()
          .min(Map.Entry.comparingByValue())
          .ifPresent(oldest -> sinceNanos.remove(oldest.getKey()));
    }
    return now - since >= Timings.MISSING_LOG_NANOS;
  }

  private @Nullable String missingLog(Throwable cause, @Nullable String writtenLog) {
    if (cause instanceof UnknownLogException unknown) {
      return unknown.logId() == null ? writtenLog : unknown.logId();
    }
    // If the log exists again, the application's old producer is at fault, and not the record.
    boolean isDeleted =
        cause instanceof LogDroppedException
            && writtenLog != null
            && !call.ports().hasLog(writtenLog);
    return isDeleted ? writtenLog : null;
  }

  /** Forgets the logs that exist by now. Only the consumer's serial tasks may call this. */
  public void forgetCreated() {
    if (!sinceNanos.isEmpty() && call.nowNanos() - checkedNanos >= Timings.TICK_NANOS) {
      checkedNanos = call.nowNanos();
      sinceNanos.keySet().removeIf(call.ports()::hasLog);
    }
  }
}
