package io.raftlog.admin.internal.node;

import io.raftlog.Members;
import io.raftlog.RaftLogException;
import io.raftlog.admin.internal.protocol.MembersView;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.internal.shared.ModuleWaits;
import java.io.IOException;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts membership changes, which may take hours, and keeps their outcomes for callers that poll.
 * Thread-safe.
 *
 * <p>A caller polls with a ticket, which identifies its change. Polling by repeating the original
 * request would restart a change that has been cancelled.
 */
public final class MemberChanges {
  private static final int MAX_TICKETS = 64;
  private static final long WAIT_MILLIS = 1_000;

  private final Members members;
  private final Queue<Ticket> tickets = new ConcurrentLinkedQueue<>();

  private record Ticket(String id, CompletableFuture<Void> outcome) {}

  public MemberChanges(Members members) {
    this.members = members;
  }

  public MembersView.Progress start(AdminCall request) throws IOException {
    CompletableFuture<Void> outcome =
        switch (request.required("action")) {
          case "add" -> members.add(request.required("id"), request.required("address"));
          case "add-learner" ->
              members.addLearner(request.required("id"), request.required("address"));
          case "remove" -> members.remove(request.required("id"));
          case "replace" ->
              members.replace(
                  request.required("old"), request.required("id"), request.required("address"));
          case "cancel" -> members.cancel();
          default ->
              throw new IllegalArgumentException(
                  "action must be add, add-learner, remove, replace or cancel");
        };
    request.continueAs(outcome);
    Ticket ticket = new Ticket(UUID.randomUUID().toString(), outcome);
    tickets.add(ticket);
    if (tickets.size() > MAX_TICKETS) {
      tickets.remove();
    }
    return poll(ticket.id(), request);
  }

  public MembersView.Progress poll(String id, AdminCall request) throws IOException {
    Ticket ticket =
        tickets.stream()
            .filter(known -> known.id().equals(id))
            .findFirst()
            .orElseThrow(
                () ->
                    new ProblemException(
                        Problem.Kind.OUTCOME_UNKNOWN,
                        Protocol.UNKNOWN_TICKET + "tracks the membership change"));
    try {
      ModuleWaits.get(ticket.outcome(), WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return new MembersView.Progress(id, false);
    } catch (ExecutionException e) {
      // The change may still happen after any RaftLogException; see Members.
      if (e.getCause() instanceof RaftLogException cause) {
        throw new ProblemException(
            Problem.Kind.OUTCOME_UNKNOWN, String.valueOf(cause.getMessage()));
      }
      // The future has failed, so this call throws its cause.
      request.awaitChange(ticket.outcome());
    } catch (InterruptedException e) {
      throw AdminCall.interrupted();
    }
    return new MembersView.Progress(id, true);
  }
}
