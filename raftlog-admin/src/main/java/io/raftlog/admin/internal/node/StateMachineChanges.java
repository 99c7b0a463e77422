package io.raftlog.admin.internal.node;

import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.admin.internal.protocol.NodeView;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Executes the requests that snapshot, repair or remove a log's state machine. Thread-safe. */
public final class StateMachineChanges {
  private StateMachineChanges() {}

  public static NodeView.Done execute(RaftLogNode node, RaftLog log, AdminCall request)
      throws IOException {
    if (request.required("action").equals("remove")) {
      return NodeView.Done.of(log.id(), request.awaitChange(removeMachine(node, log)));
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
    return NodeView.Done.of(log.id(), request.awaitChange(call));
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
}
