package io.raftlog.internal.raft;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.raft.Effects.Notice;
import io.raftlog.internal.raft.Effects.ReadIndexResult;
import io.raftlog.internal.raft.Effects.RoleChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects outgoing messages, read results and warnings as {@link Effects}. Owned by the loop
 * thread.
 */
final class Outbox {
  private final RaftState state;
  private final Set<Notice> reportedNotices = new HashSet<>();
  private List<Send> sends = new ArrayList<>();
  private List<ReadIndexResult> reads = new ArrayList<>();
  private List<Notice> notices = new ArrayList<>();
  private boolean roleChanged;

  Outbox(RaftState state) {
    this.state = state;
  }

  /** Sends a message as soon as all changes made so far are durable. */
  void sendWhenDurable(NodeId to, RaftMessage message) {
    sendWhenDurable(state.cluster.envelope(to, message));
  }

  private void sendWhenDurable(Envelope envelope) {
    Send send = Send.of(envelope);
    if (state.writes.isDurable(state.changesWriteId())) {
      sends.add(send);
    } else {
      state.writes.hold(state.changesWriteId(), send);
    }
  }

  /** Sends a response as soon as all changes made so far are durable. */
  void replyWhenDurable(Envelope request, RaftMessage message) {
    sendWhenDurable(state.cluster.reply(request, message));
  }

  void sendNow(NodeId to, RaftMessage message) {
    sends.add(Send.of(state.cluster.envelope(to, message)));
  }

  void replyNow(Envelope request, RaftMessage message) {
    sends.add(Send.of(state.cluster.reply(request, message)));
  }

  void sendAppend(Member to, AppendRequest message, Send.Entries entries, boolean behindEntries) {
    sends.add(
        new Send(
            state.cluster.envelope(to.node(), to.incarnation(), message), entries, behindEntries));
  }

  /** Warns the operator once per peer, or once in total if the warning is about this node. */
  void notice(Notice.Kind kind, NodeId peer) {
    boolean aboutSelf = kind == Notice.Kind.AWAITING_READMISSION;
    if (reportedNotices.add(new Notice(kind, aboutSelf ? state.config.self() : peer))) {
      notices.add(new Notice(kind, peer));
    }
  }

  List<ReadIndexResult> readResults() {
    return reads;
  }

  void roleChanged() {
    roleChanged = true;
  }

  /**
   * Sends the held messages, because the write that they waited for is durable. Drops messages from
   * an earlier term.
   */
  void release(List<Send> held) {
    for (Send send : held) {
      if (send.envelope().message().term() == state.term()) {
        sends.add(send);
      }
    }
  }

  Effects take() {
    Role role = state.role();
    RoleChange change =
        roleChanged ? new RoleChange(role.kind(), state.term(), role.leader()) : null;
    Effects effects =
        new Effects(sends, state.takeWrite(), state.commitIndex(), reads, change, notices);
    sends = new ArrayList<>();
    reads = new ArrayList<>();
    notices = new ArrayList<>();
    roleChanged = false;
    return effects;
  }
}
