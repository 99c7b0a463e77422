package io.raftlog.admin.internal.node;

import io.raftlog.Consistency;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.StateStatus;
import io.raftlog.StatusLine;
import io.raftlog.StatusLines;
import io.raftlog.admin.internal.protocol.MachineLine;
import io.raftlog.internal.shared.ModuleWaits;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Collects the {@link StatusLines} of a node's state machines. Thread-safe. */
public final class MachineLines {
  private static final ReadOptions LOCAL =
      ReadOptions.DEFAULT.withConsistency(Consistency.LOCAL).withTimeout(StateStatus.MAX_DELAY);

  private MachineLines() {}

  /**
   * Queries the state machines concurrently, for at most half of the request's remaining time.
   * Omits those that are not ready, because their own status says so.
   */
  public static List<MachineLine> collect(RaftLogNode node, List<RaftLog> logs, AdminCall request)
      throws IOException {
    long deadlineNanos =
        System.nanoTime() + Math.min(LOCAL.timeout().toNanos(), request.remaining().toNanos() / 2);
    Map<String, CompletableFuture<List<StatusLine>>> queries = new LinkedHashMap<>();
    for (RaftLog log : logs) {
      node.findReplicated(log.id())
          .filter(machine -> machine.status().isReady())
          .ifPresent(machine -> queries.put(log.id(), machine.query(LOCAL, MachineLines::linesOf)));
    }
    List<MachineLine> all = new ArrayList<>();
    for (var query : queries.entrySet()) {
      for (StatusLine line : await(query.getValue(), deadlineNanos)) {
        all.add(new MachineLine(query.getKey(), line.text(), line.isWarning()));
      }
    }
    return all;
  }

  private static List<StatusLine> linesOf(Object state) {
    return state instanceof StatusLines source
        ? List.copyOf(
            source.statusLines(Instant.now()).stream().limit(StatusLines.MAX_LINES).toList())
        : List.of();
  }

  private static List<StatusLine> await(
      CompletableFuture<List<StatusLine>> query, long deadlineNanos) throws IOException {
    try {
      return ModuleWaits.get(query, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // Name only the class, because an application's message can contain data.
      Throwable cause = e.getCause() == null ? e : e.getCause();
      return List.of(
          StatusLine.warning(
              "the state machine did not describe its state (%s), so this report may be incomplete"
                  .formatted(cause.getClass().getSimpleName())));
    } catch (InterruptedException e) {
      throw AdminCall.interrupted();
    }
  }
}
