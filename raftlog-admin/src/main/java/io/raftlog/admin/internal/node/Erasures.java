package io.raftlog.admin.internal.node;

import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.protocol.ErasureView;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts erasures, which may take hours, and keeps their outcomes for callers that poll with a
 * ticket. Thread-safe.
 */
public final class Erasures {
  private static final int MAX_TICKETS = 64;
  private static final long WAIT_MILLIS = 1_000;

  private record Ticket(String id, CompletableFuture<Void> outcome) {}

  private final RaftLogNode node;
  private final Queue<Ticket> tickets = new ConcurrentLinkedQueue<>();

  public Erasures(RaftLogNode node) {
    this.node = node;
  }

  /** Issues a ticket for an erasure that has just been started. */
  public ErasureView track(CompletableFuture<Void> outcome, AdminCall request) throws IOException {
    request.continueAs(outcome);
    Ticket ticket = new Ticket(UUID.randomUUID().toString(), outcome);
    tickets.add(ticket);
    if (tickets.size() > MAX_TICKETS) {
      tickets.remove();
    }
    return progress(ticket, request);
  }

  public ErasureView poll(AdminCall request) throws IOException {
    String id = request.required("ticket");
    for (Ticket ticket : tickets) {
      if (ticket.id().equals(id)) {
        return progress(ticket, request);
      }
    }
    throw new ProblemException(
        Problem.Kind.NOT_FOUND,
        "node %s does not know this erasure, perhaps because it has restarted; start another"
            .formatted(node.id()));
  }

  private ErasureView progress(Ticket ticket, AdminCall request) throws IOException {
    try {
      long waitMillis = Math.min(WAIT_MILLIS, request.remaining().toMillis());
      ModuleWaits.get(ticket.outcome(), waitMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      OptionalLong bytes = NodeInternals.of(node).remainingErasureBytes();
      return new ErasureView(
          node.id().value(),
          ticket.id(),
          false,
          bytes.isPresent() ? bytes.getAsLong() : null,
          null);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StorageException
          || e.getCause() instanceof UnsupportedOperationException) {
        throw new ProblemException(Problem.Kind.REFUSED, String.valueOf(e.getCause().getMessage()));
      }
      request.await(ticket.outcome()); // The future has failed, so this call throws its cause.
    } catch (InterruptedException e) {
      throw AdminCall.interrupted();
    }
    List<String> unconfigured = NodeInternals.of(node).unconfiguredLogs();
    return new ErasureView(
        node.id().value(), ticket.id(), true, null, unconfigured.isEmpty() ? null : unconfigured);
  }
}
