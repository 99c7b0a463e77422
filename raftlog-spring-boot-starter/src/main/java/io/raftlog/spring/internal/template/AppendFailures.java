package io.raftlog.spring.internal.template;

import io.raftlog.AccessRefusedException;
import io.raftlog.Failure;
import io.raftlog.NodeId;
import io.raftlog.RetryLaterException;
import io.raftlog.SequenceReusedException;
import io.raftlog.spring.RaftLogTemplate;
import io.raftlog.spring.internal.RecurringWarnings;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts a template's failed appends, since callers often ignore the future. Thread-safe.
 */
public final class AppendFailures {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLogTemplate.class);

  private final NodeId node;
  private final AtomicLong count = new AtomicLong();
  private final RecurringWarnings warnings = new RecurringWarnings();
  private volatile BiConsumer<String, Throwable> logMetrics = (logId, cause) -> {};

  public AppendFailures(NodeId node) {
    this.node = node;
  }

  /** Sets the receiver of the failures that the log's own metrics have not counted. */
  public void forwardTo(BiConsumer<String, Throwable> metrics) {
    logMetrics = metrics;
  }

  public void add(String logId, Throwable thrown, boolean isCountedByLog) {
    Throwable cause = Failure.of(thrown).cause();
    String advice =
        cause instanceof AccessRefusedException
            ? ". Allow the template's producer id in the members' ACL, or set raftlog.producer-id"
            : "";
    report(logId, cause, isCountedByLog, advice);
  }

  /**
   * Adds a failure that the log has reported for a request. A request does not use the template's
   * producer id. An invalid or reused request is the remote caller's mistake, and must raise no
   * alert. A withdrawn request is no failure.
   */
  public void addRequest(String logId, Throwable cause) {
    if (!(cause instanceof IllegalArgumentException
        || cause instanceof SequenceReusedException
        || cause instanceof CancellationException)) {
      report(logId, cause, true, "");
    }
  }

  private void report(String logId, Throwable cause, boolean isCountedByLog, String advice) {
    if (cause instanceof RetryLaterException) {
      return; // The listener's slice was released, and its next owner makes the append.
    }
    count.incrementAndGet();
    if (!isCountedByLog) {
      logMetrics.accept(logId, cause);
    }
    warnings.add(
        List.of(logId, cause.getClass()),
        appends ->
            LOG.error(
                "node={} log={} {} append(s) of the RaftLogTemplate failed: {}{}",
                node,
                logId,
                appends,
                cause.toString(),
                advice));
  }

  public long count() {
    return count.get();
  }

  public void flush() {
    warnings.flush();
  }
}
