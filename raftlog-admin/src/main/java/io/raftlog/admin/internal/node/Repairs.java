package io.raftlog.admin.internal.node;

import io.raftlog.Consistency;
import io.raftlog.DeadLetterSource;
import io.raftlog.DeadLetterSource.Name;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.StartAt;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Protocol;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Executes the requests that trim a log, or change its retention, subscriptions or state machine.
 * Thread-safe.
 */
public final class Repairs {
  private static final long UNLIMITED = Long.MAX_VALUE;

  private Repairs() {}

  public static NodeView.Done trim(RaftLog log, AdminCall request) throws IOException {
    return new NodeView.Done(
        log.id(), request.awaitChange(log.trimBefore(request.offset("before"))));
  }

  /** Computes the changed retention, without storing it. */
  public static NodeView.RetentionChange previewRetention(RaftLog log, AdminCall request)
      throws IOException {
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    NodeView.Limits before = NodeView.Limits.of(log.retention());
    return new NodeView.RetentionChange(before, NodeView.Limits.of(changed(before, request)));
  }

  public static NodeView.RetentionChange changeRetention(RaftLog log, AdminCall request)
      throws IOException {
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    NodeView.Limits before = NodeView.Limits.of(log.retention());
    Retention after = changed(before, request);
    request.awaitChange(log.changeRetention(after));
    return new NodeView.RetentionChange(before, NodeView.Limits.of(after));
  }

  /**
   * Applies the request's options to a retention; omitted options keep their values. There is one
   * exception. A log that keeps every record has no limit on the bytes retained for lagging
   * subscriptions ({@code heldBytes}), so it gets the default limit when a retention age is first
   * set.
   */
  private static Retention changed(NodeView.Limits old, AdminCall request) {
    long millis =
        request
            .number("keepMillis", 0, UNLIMITED)
            .orElse(Objects.requireNonNullElse(old.keepMillis(), UNLIMITED));
    long minBytes = request.number("minBytes", 0, UNLIMITED).orElse(old.minBytes());
    boolean isFirstAge = old.keepMillis() == null && millis != UNLIMITED;
    return new Retention(
        millis == UNLIMITED ? Retention.FOREVER.age() : Duration.ofMillis(millis),
        millis == UNLIMITED && minBytes == 0 ? UNLIMITED : minBytes,
        request
            .number("heldBytes", 0, UNLIMITED)
            .orElse(
                Objects.requireNonNullElse(
                    old.heldBytes(), isFirstAge ? Retention.DEFAULT_HELD_BYTES : UNLIMITED)),
        request
            .number("maxBytes", 1, UNLIMITED)
            .orElse(Objects.requireNonNullElse(old.maxBytes(), UNLIMITED)));
  }

  public static NodeView.Done subscription(RaftLogNode node, RaftLog log, AdminCall request)
      throws IOException {
    String name = request.required("name");
    CompletableFuture<?> call =
        switch (request.required("action")) {
          case "skip" -> log.skip(name, request.offset("offset"));
          case "seek" ->
              log.seek(
                  name,
                  request.flag("earliest")
                      ? StartAt.earliest()
                      : StartAt.offset(request.offset("offset")));
          case "remove" ->
              remove(log, name)
                  .thenCompose(
                      removed -> removeHolds(node, new DeadLetterSource(log.id(), name)::equals));
          default -> throw new IllegalArgumentException("action must be skip, seek or remove");
        };
    return done(log, call, request);
  }

  public static NodeView.Done pauseOrResume(RaftLog log, AdminCall request) throws IOException {
    String name = request.required("name");
    CompletableFuture<?> call =
        switch (request.required("action")) {
          case "pause" -> log.pause(name);
          case "resume" -> log.resume(name);
          default -> throw new IllegalArgumentException("action must be pause or resume");
        };
    return done(log, call, request);
  }

  private static CompletableFuture<Void> remove(RaftLog log, String name) {
    Protocol.removalRefusal(name, NodeView.Consumer.allOf(log))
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
                        .filter(name -> Name.WRITER.parse(name).filter(isGone).isPresent())
                        .map(deadLetterLog::removeSubscription))
            .toArray(CompletableFuture<?>[]::new));
  }

  public static NodeView.Done machine(RaftLogNode node, RaftLog log, AdminCall request)
      throws IOException {
    if (request.required("action").equals("remove")) {
      return done(log, removeMachine(node, log), request);
    }
    Replicated<?> machine =
        node.findReplicated(log.id())
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "node %s has no state machine on log %s".formatted(node.id(), log.id())));
    CompletableFuture<?> call =
        switch (request.required("action")) {
          case "snapshot" -> machine.snapshot();
          case "skip" -> machine.skip(request.offset("offset"), overruled(request));
          case "rebuild" -> machine.rebuildFrom(request.offset("offset"));
          default ->
              throw new IllegalArgumentException(
                  "action must be snapshot, skip, rebuild or remove");
        };
    return done(log, call, request);
  }

  /** Removes a log's state machine. The caller must check that no other member runs it. */
  private static CompletableFuture<Void> removeMachine(RaftLogNode node, RaftLog log) {
    if (node.findReplicated(log.id()).isPresent()) {
      throw new IllegalStateException(
          "cannot remove the state machine of log %s: it is running on %s; stop it on every member first"
              .formatted(log.id(), node.id()));
    }
    return node.removeStateMachine(log.id());
  }

  private static Set<String> overruled(AdminCall request) {
    return request.optional("overrule").stream()
        .flatMap(ids -> Stream.of(ids.split(",", -1)))
        .collect(Collectors.toSet());
  }

  private static NodeView.Done done(RaftLog log, CompletableFuture<?> call, AdminCall request)
      throws IOException {
    return new NodeView.Done(
        log.id(), request.awaitChange(call) instanceof Long offset ? offset : null);
  }
}
