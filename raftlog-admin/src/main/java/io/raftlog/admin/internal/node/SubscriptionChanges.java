package io.raftlog.admin.internal.node;

import io.raftlog.Consistency;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.StartAt;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.advice.Move;
import io.raftlog.admin.internal.protocol.MovePreview;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.internal.shared.RewindAdvice;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Serves the requests that move, pause, resume or remove a subscription. Thread-safe. */
public final class SubscriptionChanges {
  private SubscriptionChanges() {}

  public static NodeView.Done moveOrRemove(RaftLogNode node, RaftLog log, AdminCall request)
      throws IOException {
    String name = request.required("name");
    String action = request.required("action");
    if (action.equals("skip-trimmed")) {
      return skipTrimmed(log, name, request);
    }
    CompletableFuture<?> call =
        switch (action) {
          case "skip" -> log.skip(name, request.offset("offset"));
          case "seek" -> log.seek(name, target(log, request));
          case "rewind" -> log.rewind(name, target(log, request));
          case "remove" ->
              remove(log, name)
                  .thenCompose(
                      removed -> removeHolds(node, new DeadLetterSource(log.id(), name)::equals));
          default ->
              throw new IllegalArgumentException(
                  "action must be skip, skip-trimmed, seek, rewind or remove");
        };
    Long offset = request.awaitChange(call) instanceof Long target ? target : null;
    // A removal is a rewind too, because a consumer that returns creates the group again.
    boolean mayRewind =
        offset == null ? action.equals("remove") : offset < log.status().endOffset();
    return new NodeView.Done(log.id(), offset, mayRewind ? RewindAdvice.SKIPS_APPLIED : null);
  }

  /** Describes a rewind or a seek, and changes nothing. */
  public static MovePreview preview(RaftLogNode node, RaftLog log, AdminCall request)
      throws IOException {
    Move move =
        switch (request.required("action")) {
          case "rewind" -> Move.REWIND;
          case "seek" -> Move.SEEK;
          default -> throw new IllegalArgumentException("action must be rewind or seek");
        };
    Optional<Long> offset = request.number("offset", 0, Long.MAX_VALUE);
    Optional<Long> since = request.number("sinceMillis", 0, Long.MAX_VALUE);
    if (Collections.frequency(
            List.of(offset.isPresent(), since.isPresent(), request.flag("earliest")), true)
        != 1) {
      throw new IllegalArgumentException("specify one of offset, sinceMillis and earliest=true");
    }
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    long atTime =
        since.isEmpty() ? 0 : request.awaitRead(log.offsetAt(Instant.ofEpochMilli(since.get())));
    NodeView.Log status = NodeView.Log.of(node, log, false);
    long to = offset.orElse(Math.max(atTime, status.startOffset()));
    return move.preview(status, request.required("name"), to, "");
  }

  /**
   * Returns the target of a move. With {@code earliest}, the command line also sends the start
   * offset that it has shown to the operator. A trim may have passed that offset since, but a
   * higher offset contradicts {@code earliest}.
   */
  private static StartAt target(RaftLog log, AdminCall request) throws IOException {
    if (!request.flag("earliest")) {
      return StartAt.offset(request.offset("offset"));
    }
    if (request.optional("offset").isPresent()) {
      long offset = request.offset("offset");
      request.await(log.endOffset(Consistency.LINEARIZABLE));
      long start = log.status().startOffset();
      if (offset > start) {
        throw new IllegalArgumentException(
            "offset %s contradicts earliest=true, because log %s begins at %s; specify only one of them"
                .formatted(offset, log.id(), start));
      }
    }
    return StartAt.earliest();
  }

  /**
   * Moves the slices whose next record was trimmed to the start of the log. The request names no
   * offset, because the slices and the start may both move until it arrives.
   */
  private static NodeView.Done skipTrimmed(RaftLog log, String name, AdminCall request)
      throws IOException {
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    for (long start = log.status().startOffset();
        lowestOffset(log, name) < start;
        start = log.status().startOffset()) {
      try {
        request.awaitChange(log.skip(name, start - 1));
        return new NodeView.Done(log.id(), start);
      } catch (IllegalStateException e) {
        // The skip also fails if the group has passed the offset in the meantime.
        if (lowestOffset(log, name) < start) {
          throw e;
        }
      }
    }
    return new NodeView.Done(
        log.id(), null, "no slice is before the start of the log, so nothing was skipped");
  }

  private static long lowestOffset(RaftLog log, String name) {
    return log.groups().stream()
        .filter(group -> group.name().equals(name))
        .flatMap(group -> group.committedOffsets().stream())
        .min(Long::compare)
        .orElseThrow(() -> ProblemException.ofUnknownGroup(log.id(), name));
  }

  public static NodeView.Done pauseOrResume(RaftLog log, AdminCall request) throws IOException {
    String name = request.required("name");
    boolean pause =
        switch (request.required("action")) {
          case "pause" -> true;
          case "resume" -> false;
          default -> throw new IllegalArgumentException("action must be pause or resume");
        };
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    boolean wasPaused =
        log.groups().stream().anyMatch(group -> group.name().equals(name) && group.isPaused());
    request.awaitChange(pause ? log.pause(name) : log.resume(name));
    String unchanged = pause ? "the group was already paused" : "the group was not paused";
    return new NodeView.Done(log.id(), null, wasPaused == pause ? unchanged : null);
  }

  private static CompletableFuture<Void> remove(RaftLog log, String name) {
    Protocol.removalRefusal(name, NodeView.Consumer.allOf(log.consumers()))
        .ifPresent(
            why -> {
              throw new IllegalStateException(why);
            });
    return log.removeSubscription(name);
  }

  /**
   * Removes the retention holds that deleted logs or consumer groups have left in dead-letter logs.
   * A leftover hold would keep its dead-letter log from being trimmed. It would also make a new
   * group with the same name skip the record at the last dead letter's source offset.
   */
  public static CompletableFuture<Void> removeHolds(
      RaftLogNode node, Predicate<DeadLetterSource> isGone) {
    return CompletableFuture.allOf(
        node.logs().stream()
            .flatMap(name -> node.findLog(name).stream())
            .flatMap(
                deadLetterLog ->
                    deadLetterLog.subscriptions().stream()
                        .map(SubscriptionStatus::name)
                        .filter(
                            name ->
                                DeadLetterSource.in(SubscriptionKind.HOLD, name)
                                    .filter(isGone)
                                    .isPresent())
                        .map(deadLetterLog::removeSubscription))
            .toArray(CompletableFuture<?>[]::new));
  }
}
