package io.raftlog.internal.consumer.call;

import io.raftlog.ConsumeOptions;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.shared.ExternalStore;
import io.raftlog.internal.shared.HiddenOptions;
import io.raftlog.internal.shared.Printable;
import io.raftlog.internal.support.Backoff;
import java.util.Objects;
import java.util.Optional;

/** The arguments of one call of {@link io.raftlog.RaftLog#consume}. */
public record ConsumeCall(
    ConsumerPorts ports,
    LogPort log,
    SubscriptionId group,
    ConsumeOptions options,
    Handling handling) {
  public ConsumeCall {
    Objects.requireNonNull(options, "consume options must not be null");
    if (!group.canHave(options.slices())) {
      throw new IllegalArgumentException(
          "the name of a consumer group with several slices must be at most %s bytes of UTF-8"
              .formatted(SubscriptionId.MAX_GROUP_BYTES));
    }
    if (HiddenOptions.store(options).isEmpty()
        && handling.handler() instanceof ExternalStore store) {
      options = HiddenOptions.withStore(options, store);
    }
  }

  /** Returns the database in which the handler stores its offsets, if there is one. */
  public Optional<ExternalStore> store() {
    return HiddenOptions.store(options);
  }

  public String logId() {
    return log.logId();
  }

  public long nowNanos() {
    return ports.threads().timer().nowNanos();
  }

  /** Returns the prefix for this consumer's log messages. */
  public String label() {
    return "node=" + ports.self() + " log=" + logId() + " consumer=" + Printable.of(group);
  }

  /** Returns the backoff after a number of consecutive failures, which must be at least 1. */
  public long backoffNanos(long failures) {
    return new Backoff(options.backoff().toNanos(), options.maxBackoff().toNanos())
        .delayNanos(failures - 1);
  }
}
