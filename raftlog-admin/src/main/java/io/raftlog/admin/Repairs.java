package io.raftlog.admin;

import io.raftlog.Consistency;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.StartAt;
import io.raftlog.admin.internal.NodeView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes a log's start, retention, subscriptions and state machine. Thread-safe. */
final class Repairs {
  private static final long UNLIMITED = Long.MAX_VALUE;

  private Repairs() {}

  static NodeView.Done trim(RaftLog log, AdminRequest request) throws IOException {
    return new NodeView.Done(
        log.id(), request.awaitChange(log.trimBefore(request.offset("before"))));
  }

  /** Only a POST stores the result. */
  static NodeView.RetentionChange retention(RaftLog log, AdminRequest request) throws IOException {
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    NodeView.Limits before = NodeView.Limits.of(log.retention());
    Retention after = changed(before, request);
    if (request.isChange()) {
      request.awaitChange(log.changeRetention(after));
    }
    return new NodeView.RetentionChange(before, NodeView.Limits.of(after));
  }

  /** An option that the request does not name keeps its value. */
  private static Retention changed(NodeView.Limits old, AdminRequest request) {
    long millis =
        request
            .number("keepMillis", 0, UNLIMITED)
            .orElse(Objects.requireNonNullElse(old.keepMillis(), UNLIMITED));
    long minBytes = request.number("minBytes", 0, UNLIMITED).orElse(old.minBytes());
    return new Retention(
        millis == UNLIMITED ? Retention.FOREVER.age() : Duration.ofMillis(millis),
        millis == UNLIMITED && minBytes == 0 ? UNLIMITED : minBytes,
        request
            .number("heldBytes", 0, UNLIMITED)
            .orElse(Objects.requireNonNullElse(old.heldBytes(), UNLIMITED)),
        request
            .number("maxBytes", 1, UNLIMITED)
            .orElse(Objects.requireNonNullElse(old.maxBytes(), UNLIMITED)));
  }

  static NodeView.Done subscription(RaftLog log, AdminRequest request) throws IOException {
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
          case "remove" -> remove(log, name);
          default -> throw new IllegalArgumentException("action must be skip, seek or remove");
        };
    return done(log, call, request);
  }

  private static CompletableFuture<Void> remove(RaftLog log, String name) {
    List<String> nodes =
        log.consumers().stream()
            .filter(consumer -> consumer.name().equals(name))
            .map(consumer -> consumer.node().value())
            .distinct()
            .toList();
    if (!nodes.isEmpty()) {
      throw new IllegalStateException(
          "subscription \""
              + name
              + "\" has consumers on "
              + nodes
              + ", which would create it again at their start. Stop them first, or move it with `raftlog subscriptions seek`");
    }
    return log.removeSubscription(name);
  }

  static NodeView.Done machine(RaftLogNode node, RaftLog log, AdminRequest request)
      throws IOException {
    Replicated<?> machine =
        node.findReplicated(log.id())
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "node " + node.id() + " has no state machine on log " + log.id()));
    CompletableFuture<?> call =
        switch (request.required("action")) {
          case "snapshot" -> machine.snapshot();
          case "skip" -> machine.skip(request.offset("offset"), overruled(request));
          case "rebuild" -> machine.rebuildFrom(request.offset("offset"));
          default -> throw new IllegalArgumentException("action must be snapshot, skip or rebuild");
        };
    return done(log, call, request);
  }

  private static Set<String> overruled(AdminRequest request) {
    return request.optional("overrule").stream()
        .flatMap(ids -> Stream.of(ids.split(",", -1)))
        .collect(Collectors.toSet());
  }

  private static NodeView.Done done(RaftLog log, CompletableFuture<?> call, AdminRequest request)
      throws IOException {
    return new NodeView.Done(
        log.id(), request.awaitChange(call) instanceof Long offset ? offset : null);
  }
}
