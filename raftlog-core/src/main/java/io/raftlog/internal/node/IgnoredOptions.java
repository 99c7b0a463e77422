package io.raftlog.internal.node;

import io.raftlog.Compression;
import io.raftlog.LogOptions;
import io.raftlog.Retention;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.replica.trim.RetentionRules;
import io.raftlog.internal.shared.LogOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of each option that the application has set, but that a log does not use. Thread-safe.
 *
 * <p>The comparison waits until the replica has caught up with a leader. Before that, its stored
 * values may be outdated, or missing because its disk is empty.
 */
final class IgnoredOptions {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  /** Where the application has set an option. */
  enum Source {
    BUILDER("configured for this node"),
    CREATE_LOG("passed to createLog");

    private final String description;

    Source(String description) {
      this.description = description;
    }
  }

  private record Setting(Source source, LogOption option) {}

  private final ReplicaBackend log;
  private final ReplicaConfig config;
  private final LogOptions openedWith;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  private final Map<Setting, Object> unchecked = new LinkedHashMap<>();
  private final Set<Setting> reported = new HashSet<>();
  private boolean hasCaughtUp;

  IgnoredOptions(ReplicaBackend log, LogOptions openedWith) {
    this.log = log;
    this.config = log.replica().config();
    this.openedWith = openedWith;
  }

  void check(Source source, LogOptions wanted) {
    lock.lock();
    try {
      for (LogOption option : LogOption.values()) {
        if (option.isSetIn(wanted)) {
          unchecked.put(new Setting(source, option), option.valueIn(wanted));
        }
      }
      if (hasCaughtUp) {
        compareUnchecked();
      }
    } finally {
      lock.unlock();
    }
  }

  void onCaughtUp() {
    lock.lock();
    try {
      hasCaughtUp = true;
      compareUnchecked();
    } finally {
      lock.unlock();
    }
  }

  private void compareUnchecked() {
    unchecked.forEach(
        (setting, wanted) -> {
          Object used = usedValue(setting, wanted);
          if (!hasSameEffect(wanted, used) && reported.add(setting)) {
            LOG.warn(
                "node={} log={} ignores {}={}, which was {}, and uses {}. {}",
                config.core().self(),
                config.logId(),
                setting.option().methodName(),
                describe(wanted),
                setting.source().description,
                describe(used),
                remedy(setting.option()));
          }
        });
    unchecked.clear();
  }

  /** Returns the value that the log uses. A higher producer limit applies once this node leads. */
  private Object usedValue(Setting setting, Object wanted) {
    LogOption option = setting.option();
    LogSettings limits = log.settings();
    return switch (option) {
      case RETENTION -> log.retention();
      case MAX_PRODUCERS -> Math.max(limits.maxProducers(), (Integer) wanted);
      case PRODUCER_EXPIRY ->
          Duration.ofNanos(Math.max(limits.producerExpiryNanos(), ((Duration) wanted).toNanos()));
      default -> option.valueIn(openedWith);
    };
  }

  private static boolean hasSameEffect(Object wanted, Object used) {
    if (wanted instanceof Retention one && used instanceof Retention other) {
      // `raftlog retention --keep-for forever` keeps the other sizes, which then have no effect.
      return one.equals(other)
          || (RetentionRules.isAgeless(one)
              && RetentionRules.isAgeless(other)
              && one.maxBytes() == other.maxBytes());
    }
    // A log created at runtime stores AUTO as ON.
    return wanted.equals(used) || (wanted.equals(Compression.AUTO) && used.equals(Compression.ON));
  }

  /** {@link Retention#FOREVER} would otherwise print an age of 876,000 hours. */
  private static Object describe(Object value) {
    return value.equals(Retention.FOREVER) ? "Retention.FOREVER" : value;
  }

  private String remedy(LogOption option) {
    if (option == LogOption.RETENTION
        && log.startOffset() == 0
        && log.positions().logMarks().hasDecisions()) {
      return "The log stores a decider's events, which no retention deletes. Remove the option";
    }
    if (option == LogOption.RETENTION) {
      return "Another member or the stored retention sets the value in use. Change the stored retention with `raftlog retention %s --keep-for AGE --yes` or RaftLog.changeRetention, or set the option to the value in use"
          .formatted(config.logId());
    }
    if (option == LogOption.MAX_PRODUCERS || option == LogOption.PRODUCER_EXPIRY) {
      return "This limit can only be raised. Set the option to the value in use";
    }
    if (!config.logId().equals(config.storageId())) {
      return "A log created at runtime keeps this option. Set the option to the value in use, or copy the records to a new log";
    }
    return "The log is statically configured, so set the option in the builder of every member";
  }
}
