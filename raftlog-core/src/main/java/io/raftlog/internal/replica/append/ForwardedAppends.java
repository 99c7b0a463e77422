package io.raftlog.internal.replica.append;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.ForwardRequest;
import io.raftlog.internal.format.message.ForwardResponse;
import io.raftlog.internal.format.message.ForwardResponse.Status;
import io.raftlog.internal.format.message.Verdict;
import io.raftlog.internal.format.wire.WireCodec;
import io.raftlog.internal.replica.port.MessageSender;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Handles the appends that other nodes forward to this one as the leader. Owned by the loop thread.
 *
 * <p>Each request is processed at most once, and never after a later request from the same node.
 * Otherwise this could happen: (1) a request with sequence 6 is delayed in the network; (2) the
 * forwarding node resends 6, which is rejected because 5 is missing; (3) the caller learns that 6
 * is definitely not in the log, and sends 5 and a different 6; (4) 5 arrives, followed by the
 * delayed request, and the original 6 is appended.
 *
 * <p>Each start of a node has a session number, made from the time in milliseconds and 20 random
 * bits. The leader ignores requests from a lower session than the highest that it has seen. A node
 * whose clock was set back is told the highest number, and continues above it ({@code
 * Status.SUPERSEDED}). With random session numbers, one delayed request would lock out the current
 * process until the term changes.
 */
public final class ForwardedAppends {
  /**
   * The newest request from a node that was processed. A higher session number means a later start
   * of that node.
   */
  private record Seen(long session, long requestId) {
    static final Seen NOTHING = new Seen(-1, 0);

    boolean isBefore(ForwardRequest request) {
      return request.session() > session
          || (request.session() == session && request.forwardId() > requestId);
    }
  }

  private final MessageSender outbound;

  /**
   * The newest processed request of each node. Cleared when the term changes, because requests from
   * other terms are never processed.
   */
  private final Map<NodeId, Seen> seen = new HashMap<>();

  private long seenTerm;

  public ForwardedAppends(MessageSender outbound) {
    this.outbound = outbound;
  }

  public void onRequest(
      NodeId from,
      ForwardRequest request,
      ByteBuffer draft,
      long term,
      @Nullable Admission admission) {
    Admission.Origin origin =
        new Admission.Origin(from, request.session(), request.forwardId(), request.appliedIndex());
    if (admission == null || request.term() != term) {
      respond(origin, request.term(), Status.NOT_LEADER, List.of(), 0);
      return;
    }
    if (seenTerm != term) {
      seen.clear();
      seenTerm = term;
    }
    Seen newest = seen.getOrDefault(from, Seen.NOTHING);
    if (request.session() < newest.session()) {
      // The request has an outdated session number. Either it was delayed, or the node restarted
      // with its clock set back. Return the newest number, so that the node can pick a higher one.
      Admission.Origin superseded =
          new Admission.Origin(from, newest.session(), request.forwardId(), request.appliedIndex());
      respond(superseded, term, Status.SUPERSEDED, List.of(), 0);
    } else if (newest.isBefore(request)) {
      seen.put(from, new Seen(request.session(), request.forwardId()));
      Admission.Answer answer = admission.admit(draft, origin);
      // Respond only when all appends are decided. If the second half of a split response were
      // lost, the sending node would wait until its appends time out. When it gets no response at
      // all, it resends them.
      if (answer.complete()) {
        respond(origin, answer, term);
      }
    }
  }

  /**
   * Sends a complete response, in parts if it lists more duplicate or rejected appends than fit
   * into one message.
   */
  public void respond(Admission.Origin origin, Admission.Answer answer, long term) {
    respond(
        origin,
        term,
        answer.accepted() ? Status.ACCEPTED : Status.SEND_AGAIN,
        answer.verdicts(),
        answer.lastIndex());
  }

  private void respond(
      Admission.Origin origin, long term, Status status, List<Verdict> verdicts, long lastIndex) {
    int from = 0;
    do {
      int to = Math.min(verdicts.size(), from + WireCodec.MAX_VERDICTS);
      ForwardResponse part =
          new ForwardResponse(
              term,
              origin.session(),
              origin.requestId(),
              status,
              List.copyOf(verdicts.subList(from, to)),
              from,
              verdicts.size(),
              lastIndex);
      outbound.send(origin.node(), part, List.of());
      from = to;
    } while (from < verdicts.size());
  }
}
