package io.raftlog.connect;

import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.StartAt;
import io.raftlog.internal.shared.ExportSubscription;
import io.raftlog.internal.shared.ModuleWaits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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

  private static final CompletableFuture<Void> DONE = CompletableFuture.allOf();

  private final SourceConfig config;

  /** The new offset of each log; empty for a reset. */
  private final Map<String, Optional<SourceOffset>> targets = new TreeMap<>();

  /** The logs that a reset has not named; see {@link #rereadDropped}. */
  private final List<String> unnamedLogs;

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
    boolean isReset = offsets.values().stream().allMatch(offset -> offset == null);
    unnamedLogs =
        config.logs().stream().filter(log -> isReset && !targets.containsKey(log)).toList();
  }

  /** Blocks until all subscriptions have moved. Moves none if one of the offsets is invalid. */
  void apply() {
    if (targets.isEmpty() && unnamedLogs.isEmpty()) {
      return;
    }
    try (RaftLogClient client = config.connect()) {
      ModuleWaits.get(
          forEachLog(client, this::check)
              .thenCompose(checked -> forEachLog(client, this::move))
              .thenCompose(moved -> rereadUnnamedLogs(client)),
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

  private CompletableFuture<Void> rereadUnnamedLogs(RaftLogClient client) {
    return CompletableFuture.allOf(
        unnamedLogs.stream()
            .map(name -> rereadDroppedIfExists(client.log(name)))
            .toArray(CompletableFuture[]::new));
  }

  /**
   * Ignores an unknown log, because a mistake in one log's name must not block another log's reset.
   */
  private CompletableFuture<?> rereadDroppedIfExists(RaftLog log) {
    return log.endOffset(Consistency.LINEARIZABLE)
        .handle(
            (end, thrown) -> {
              if (thrown != null
                  && !(Failure.of(thrown).cause() instanceof IllegalArgumentException)) {
                throw new CompletionException(Failure.of(thrown).cause());
              }
              return thrown == null;
            })
        .thenCompose(exists -> exists ? rereadDropped(log) : DONE);
  }

  /**
   * Moves a subscription back to the first retained record, if it certifies that none of the
   * retained records that it has passed has reached Kafka.
   *
   * <p>Connect stores no offset for a log whose records a transform has all dropped, so a reset of
   * the whole connector does not name that log. Such a reset looks like a reset of only the named
   * logs, which must not copy another log's records again. This method is right for both requests.
   */
  private CompletableFuture<Void> rereadDropped(RaftLog log) {
    ExportSubscription subscription = ExportSubscription.of(log, config.subscription());
    OptionalLong external = subscription.externalOffset();
    long start = log.status().startOffset();
    if (external.isEmpty()
        || external.getAsLong() > start
        || subscription.resumeOffset(external.getAsLong()) <= start) {
      return DONE;
    }
    // The seek withdraws the certificate. Renew it, or the task would report the dropped records
    // that the log has trimmed as lost.
    return log.seek(config.subscription(), StartAt.earliest())
        .thenCompose(
            moved ->
                subscription.tryMove(
                    external.getAsLong(), subscription.externalOffset().orElseThrow()))
        .thenAccept(renewed -> {});
  }
}
