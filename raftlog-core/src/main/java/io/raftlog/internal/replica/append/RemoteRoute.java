package io.raftlog.internal.replica.append;

import io.raftlog.NodeId;
import io.raftlog.internal.core.RaftCore;
import io.raftlog.internal.core.Role;
import io.raftlog.internal.format.message.ForwardRequest;
import io.raftlog.internal.format.message.ForwardResponse;
import io.raftlog.internal.format.message.ForwardResponse.Status;
import io.raftlog.internal.format.message.Verdict;
import io.raftlog.internal.replica.port.MessageSender;
import io.raftlog.internal.support.Nanos;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Forwards appends to another node, for one term that it leads. Owned by the loop thread. */
final class RemoteRoute extends Route {
  /**
   * How often a time is doubled at most: the pause after a refusal to two heartbeat intervals, the
   * wait for an answer to eight election timeouts.
   */
  private static final int MAX_DOUBLINGS = 3;

  /** A forward request without a complete answer. */
  private static final class Forward {
    final long requestId;
    final int bytes;
    final List<PendingAppend> appends;

    /** When the wait for its answer began: it was sent, or the request before it was answered. */
    long awaitedSinceNanos;

    /** The parts of the answer so far, by the number of their first verdict. */
    private @Nullable TreeMap<Integer, List<Verdict>> parts;

    Forward(long requestId, long sentNanos, int bytes, List<PendingAppend> appends) {
      this.requestId = requestId;
      this.awaitedSinceNanos = sentNanos;
      this.bytes = bytes;
      this.appends = appends;
    }

    /** Adds a part of the answer; returns all verdicts, or null if more parts are to come. */
    @Nullable List<Verdict> answerWith(ForwardResponse part) {
      if (part.verdicts().size() >= part.totalVerdicts()) {
        return part.verdicts();
      }
      if (parts == null) {
        parts = new TreeMap<>();
      }
      parts.put(part.firstVerdict(), part.verdicts());
      List<Verdict> all = parts.values().stream().flatMap(List::stream).toList();
      return all.size() >= part.totalVerdicts() ? all : null;
    }
  }

  private final MessageSender outbound;
  private final NodeId leader;
  private final long appendTimeoutNanos;

  /** Forward requests without an answer, oldest first. */
  private final ArrayDeque<Forward> unanswered = new ArrayDeque<>();

  private long unansweredBytes;

  /** Number of this start of the node; raised if a leader has seen a higher one. */
  private long session;

  /**
   * How often in a row the leader has asked for everything again. Until it accepts something, one
   * append at a time is sent, at growing intervals: everything at once would only be refused again.
   */
  private int refusals;

  /**
   * How often in a row no answer came in time. Requests get lost, or queue on a slow link, which
   * must not be filled with copies of them. So each wait is twice as long as the last, with one
   * request under way, until answers come quickly again.
   */
  private int overdue;

  RemoteRoute(
      RaftCore core,
      PendingAppends pending,
      MessageSender outbound,
      NodeId leader,
      long session,
      long appendTimeoutNanos) {
    super(core, pending);
    this.outbound = outbound;
    this.leader = leader;
    this.session = session;
    this.appendTimeoutNanos = appendTimeoutNanos;
  }

  long session() {
    return session;
  }

  @Override
  boolean isBusy() {
    return !unanswered.isEmpty();
  }

  @Override
  boolean isProbing() {
    return refusals > 0;
  }

  @Override
  boolean hasRoom() {
    boolean oneByOne = refusals > 0 || overdue > 0;
    return core.role().kind() == Role.Kind.FOLLOWER
        && (oneByOne ? unanswered.isEmpty() : unansweredBytes < core.config().maxInflightBytes());
  }

  @Override
  void send(ByteBuffer draft, List<PendingAppend> appends, long requestId, long nowNanos) {
    unanswered.add(new Forward(requestId, nowNanos, draft.remaining(), appends));
    unansweredBytes += draft.remaining();
    var request = new ForwardRequest(core.term(), session, requestId, pending.appliedIndex());
    outbound.send(leader, request, List.of(draft));
  }

  void onResponse(ForwardResponse response, long nowNanos) {
    Forward forward = response.session() == session ? forward(response.forwardId()) : null;
    if (forward != null) {
      onAnswer(forward, response, nowNanos);
    } else if (response.status() == Status.SUPERSEDED && response.session() > session) {
      session = response.session() + 1;
      restart();
    } // else it is outdated: its appends are sent again
  }

  private void onAnswer(Forward forward, ForwardResponse response, long nowNanos) {
    if (response.status() == Status.ACCEPTED) {
      List<Verdict> verdicts = forward.answerWith(response);
      if (verdicts != null) {
        refusals = 0;
        noteAnswered(forward, nowNanos);
        decide(verdicts, forward.requestId, nowNanos);
        pending.answered(forward.appends, forward.requestId);
      }
    } else if (response.status() == Status.SEND_AGAIN) {
      pauseAndRestart(1 << refusals, nowNanos);
      refusals = Math.min(refusals + 1, MAX_DOUBLINGS);
    } else {
      pauseAndRestart(1, nowNanos);
    }
  }

  private void noteAnswered(Forward forward, long nowNanos) {
    if (nowNanos - forward.awaitedSinceNanos < core.config().electionTimeoutNanos() / 2) {
      overdue = Math.max(0, overdue - 1);
    }
    boolean wasOldest = forward == unanswered.peek();
    unanswered.remove(forward);
    unansweredBytes -= forward.bytes;
    Forward oldest = unanswered.peek();
    if (wasOldest && oldest != null) {
      oldest.awaitedSinceNanos = nowNanos; // until now it was waiting its turn
    }
  }

  private @Nullable Forward forward(long requestId) {
    for (Forward forward : unanswered) {
      if (forward.requestId == requestId) {
        return forward;
      }
    }
    return null;
  }

  @Override
  void tick(long nowNanos) {
    super.tick(nowNanos);
    Forward oldest = unanswered.peek();
    if (oldest != null && nowNanos - oldest.awaitedSinceNanos >= answerTimeoutNanos()) {
      overdue = Math.min(overdue + 1, MAX_DOUBLINGS);
      restart();
    }
    if (core.role().leader() == null) {
      overdue = 0; // without a leader, a missing answer does not mean a slow link
    }
  }

  @Override
  void restart() {
    unanswered.clear();
    unansweredBytes = 0;
    super.restart();
  }

  @Override
  long nextDeadlineNanos(long nextNanos) {
    long next = super.nextDeadlineNanos(nextNanos);
    Forward oldest = unanswered.peek();
    return oldest == null
        ? next
        : Nanos.earlier(next, oldest.awaitedSinceNanos + answerTimeoutNanos());
  }

  /**
   * How long to wait for an answer. This is at most a quarter of the append timeout, but an
   * election timeout at least, so that lost requests are sent again before their appends expire.
   */
  private long answerTimeoutNanos() {
    long once = core.config().electionTimeoutNanos();
    return Math.max(once, Math.min(once << overdue, appendTimeoutNanos / 4));
  }
}
