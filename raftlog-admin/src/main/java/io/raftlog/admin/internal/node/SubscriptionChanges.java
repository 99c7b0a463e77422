package io.raftlog.admin.internal.node;

import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.StartAt;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.internal.shared.RewindAdvice;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.deadletters.DeadLetterSource.Name;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Executes the requests that move, pause, resume or remove a subscription. Thread-safe. */
public final class SubscriptionChanges {
  private SubscriptionChanges() {}

  public static NodeView.Done moveOrRemove(RaftLogNode node, RaftLog log, AdminCall request)
      throws IOException {
    String name = request.required("name");
    String action = request.required("action");
    CompletableFuture<?> call =
        switch (action) {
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
    Long offset = request.awaitChange(call) instanceof Long target ? target : null;
    // A removal is a rewind too, because a consumer that returns creates the group again.
    boolean mayRewind =
        offset == null ? action.equals("remove") : offset < log.status().endOffset();
    return new NodeView.Done(log.id(), offset, mayRewind ? RewindAdvice.SKIPS_APPLIED : null);
  }

  public static NodeView.Done pauseOrResume(RaftLog log, AdminCall request) throws IOException {
    String name = request.required("name");
    CompletableFuture<?> call =
        switch (request.required("action")) {
          case "pause" -> log.pause(name);
          case "resume" -> log.resume(name);
          default -> throw new IllegalArgumentException("action must be pause or resume");
        };
    return NodeView.Done.of(log.id(), request.awaitChange(call));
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
}
