package io.raftlog.connect;

import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.StartAt;
import io.raftlog.internal.shared.ModuleWaits;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Applies an operator's change of a stopped connector's offsets to the connector's durable
 * subscriptions in raftlog. A task without a stored offset fails if its subscription is ahead of
 * the first retained record, so a reset must move the subscription too. Applying a change twice is
 * harmless. Used by one thread.
 */
final class OffsetChange {
  /** The timeout for moving the subscriptions, well below the 90 s of Connect's REST requests. */
  private static final long TIMEOUT_SECONDS = 30;

  private final SourceConfig config;

  /** The new offset of each log; empty for a reset. */
  private final Map<String, Optional<SourceOffset>> targets = new TreeMap<>();

  OffsetChange(SourceConfig config, Map<Map<String, ?>, Map<String, ?>> offsets) {
    this.config = config;
    offsets.forEach(
        (partition, offset) -> {
          Optional<SourceOffset> target = SourceOffset.parse(offset);
          if (SourceOffset.isPartition(partition)) {
            targets.put(String.valueOf(partition.get("log")), target);
          } else if (target.isPresent()) {
            throw new ConnectException("a partition must be {\"log\": NAME}, but was " + partition);
          }
        });
    // A reset passes only the partitions that have a stored offset. An empty map is therefore a
    // reset before any offset was stored, and applies to all logs.
    if (offsets.isEmpty()) {
      config.logs().forEach(log -> targets.put(log, Optional.empty()));
    }
    // Ignore logs that the connector no longer copies. They may have been deleted, and must not get
    // a subscription.
    targets.keySet().retainAll(config.logs());
  }

  /** Blocks until all subscriptions have moved. Moves none if one of the offsets is invalid. */
  void apply() {
    if (targets.isEmpty()) {
      return;
    }
    try (RaftLogClient client = config.connect()) {
      ModuleWaits.get(
          forEachLog(client, this::check).thenCompose(checked -> forEachLog(client, this::move)),
          TIMEOUT_SECONDS,
          TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectException(
          "interrupted while moving subscription %s, so Connect's offsets are unchanged. Repeat the request"
              .formatted(config.subscription()),
          e);
    } catch (ExecutionException | TimeoutException e) {
      Throwable cause = Failure.of(e).cause();
      throw cause instanceof ConnectException explained
          ? explained
          : new ConnectException(
              "cannot move subscription %s, so Connect's offsets are unchanged: %s. Repeat the request when the cluster is available"
                  .formatted(
                      config.subscription(),
                      cause instanceof TimeoutException
                          ? "no response within %s s".formatted(TIMEOUT_SECONDS)
                          : cause.getMessage()),
              cause);
    }
  }

  private CompletableFuture<Void> forEachLog(
      RaftLogClient client,
      BiFunction<RaftLog, Optional<SourceOffset>, CompletableFuture<?>> step) {
    return CompletableFuture.allOf(
        targets.entrySet().stream()
            .map(target -> step.apply(client.log(target.getKey()), target.getValue()))
            .toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<?> check(RaftLog log, Optional<SourceOffset> target) {
    return log.endOffset(Consistency.LINEARIZABLE)
        .thenAccept(end -> target.ifPresent(offset -> checkRetained(log, offset, end)));
  }

  private static void checkRetained(RaftLog log, SourceOffset offset, long end) {
    if (!offset.refersTo(log)) {
      throw new ConnectException(
          "cannot set the offset of log %s: its \"formation\" is that of an earlier log with this name; omit it"
              .formatted(log.id()));
    }
    long start = log.status().startOffset();
    if (offset.next() < start || offset.next() > end) {
      throw new ConnectException(
          "cannot set the offset of log %s: it must be from %s to %s, but was %s"
              .formatted(log.id(), start, end, offset.next()));
    }
  }

  /**
   * Moves a log's subscription. Claims it first, which creates it if it is missing, so that the
   * records from the new offset on are retained.
   */
  private CompletableFuture<?> move(RaftLog log, Optional<SourceOffset> target) {
    StartAt to = target.map(offset -> StartAt.offset(offset.next())).orElse(StartAt.earliest());
    return log.subscription(config.subscription())
        .thenCompose(
            claimed -> {
              claimed.close();
              return log.seek(config.subscription(), to);
            });
  }
}
