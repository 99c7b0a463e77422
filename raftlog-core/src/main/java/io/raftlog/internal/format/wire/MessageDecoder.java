package io.raftlog.internal.format.wire;

import com.google.protobuf.ByteString;
import io.raftlog.NodeId;
import io.raftlog.Retention;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.TrimState;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.format.message.ForwardRequest;
import io.raftlog.internal.format.message.ForwardResponse;
import io.raftlog.internal.format.message.PreVoteRequest;
import io.raftlog.internal.format.message.PreVoteResponse;
import io.raftlog.internal.format.message.RaftMessage;
import io.raftlog.internal.format.message.ReadIndexRequest;
import io.raftlog.internal.format.message.ReadIndexResponse;
import io.raftlog.internal.format.message.RepairRequest;
import io.raftlog.internal.format.message.RepairResponse;
import io.raftlog.internal.format.message.SnapshotRequest;
import io.raftlog.internal.format.message.SnapshotResponse;
import io.raftlog.internal.format.message.TimeoutNow;
import io.raftlog.internal.format.message.TrimRequest;
import io.raftlog.internal.format.message.Verdict;
import io.raftlog.internal.format.message.VoteRequest;
import io.raftlog.internal.format.message.VoteResponse;
import io.raftlog.internal.format.wire.proto.Header;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Converts protobuf to messages, one method per kind. Validates every field, because the bytes come
 * from other nodes. In proto3 an absent number reads as 0, so a missing number is treated as 0.
 */
final class MessageDecoder {
  private final NodeIdCache nodeIds;

  MessageDecoder(NodeIdCache nodeIds) {
    this.nodeIds = nodeIds;
  }

  RaftMessage message(Header header) {
    return switch (header.getMessageCase()) {
      case PRE_VOTE_REQUEST -> preVoteRequest(header.getPreVoteRequest());
      case PRE_VOTE_RESPONSE -> preVoteResponse(header.getPreVoteResponse());
      case VOTE_REQUEST -> voteRequest(header.getVoteRequest());
      case VOTE_RESPONSE -> voteResponse(header.getVoteResponse());
      case APPEND_REQUEST -> appendRequest(header.getAppendRequest());
      case APPEND_RESPONSE -> appendResponse(header.getAppendResponse());
      case TIMEOUT_NOW ->
          new TimeoutNow(
              natural("term", header.getTimeoutNow().getTerm()), header.getTimeoutNow().getNamed());
      case FORWARD_REQUEST -> forwardRequest(header.getForwardRequest());
      case FORWARD_RESPONSE -> forwardResponse(header.getForwardResponse());
      case READ_INDEX_REQUEST -> readIndexRequest(header.getReadIndexRequest());
      case READ_INDEX_RESPONSE -> readIndexResponse(header.getReadIndexResponse());
      case TRIM_REQUEST -> trimRequest(header.getTrimRequest());
      case SNAPSHOT_REQUEST -> snapshotRequest(header.getSnapshotRequest());
      case SNAPSHOT_RESPONSE -> snapshotResponse(header.getSnapshotResponse());
      case REPAIR_REQUEST -> repair(header.getRepairRequest(), RepairRequest::new);
      case REPAIR_RESPONSE -> repair(header.getRepairResponse(), RepairResponse::new);
      case MESSAGE_NOT_SET ->
          throw new MalformedFrameException("the message is missing or of an unknown kind");
    };
  }

  private PreVoteRequest preVoteRequest(Header.PreVoteRequest wire) {
    return new PreVoteRequest(
        natural("term", wire.getTerm()),
        natural("last_index", wire.getLastIndex()),
        natural("last_term", wire.getLastTerm()),
        members(wire.getMembersList()));
  }

  private static PreVoteResponse preVoteResponse(Header.PreVoteResponse wire) {
    return new PreVoteResponse(
        natural("term", wire.getTerm()),
        natural("request_term", wire.getRequestTerm()),
        wire.getGranted());
  }

  private VoteRequest voteRequest(Header.VoteRequest wire) {
    return new VoteRequest(
        natural("term", wire.getTerm()),
        natural("last_index", wire.getLastIndex()),
        natural("last_term", wire.getLastTerm()),
        wire.getTransfer(),
        members(wire.getMembersList()));
  }

  private List<NodeId> members(List<String> wire) {
    if (wire.size() > Membership.MAX_VOTERS) {
      throw new MalformedFrameException(
          "members has " + wire.size() + " node ids, limit " + Membership.MAX_VOTERS);
    }
    List<NodeId> members = new ArrayList<>(wire.size());
    for (String member : wire) {
      members.add(nodeIds.of("members", member));
    }
    return List.copyOf(members);
  }

  private static VoteResponse voteResponse(Header.VoteResponse wire) {
    return new VoteResponse(natural("term", wire.getTerm()), wire.getGranted());
  }

  private static AppendRequest appendRequest(Header.AppendRequest wire) {
    if ((wire.getPrevIndex() == 0) != (wire.getPrevTerm() == 0)) {
      throw new MalformedFrameException(
          "prev_index " + wire.getPrevIndex() + " with prev_term " + wire.getPrevTerm());
    }
    return new AppendRequest(
        natural("term", wire.getTerm()),
        natural("request_id", wire.getRequestId()),
        natural("prev_index", wire.getPrevIndex()),
        natural("prev_term", wire.getPrevTerm()),
        natural("commit_index", wire.getCommitIndex()),
        wire.getDeferrable(),
        natural("acknowledged_index", wire.getAcknowledgedIndex()),
        wire.getPlanned(),
        List.of());
  }

  private static AppendResponse appendResponse(Header.AppendResponse wire) {
    return new AppendResponse(
        natural("term", wire.getTerm()),
        natural("request_id", wire.getRequestId()),
        wire.getSuccess(),
        natural("match_index", wire.getMatchIndex()),
        natural("rejected_index", wire.getRejectedIndex()),
        natural("conflict_index", wire.getConflictIndex()),
        natural("conflict_term", wire.getConflictTerm()),
        natural("conflict_first_index", wire.getConflictFirstIndex()),
        wire.getWantsCommit(),
        wire.getDeferrable(),
        wire.getReluctant(),
        wire.hasRetention() ? retention(wire.getRetention()) : null,
        wire.getUndeclared());
  }

  private static Retention retention(Header.Retention wire) {
    try {
      return new Retention(
          Duration.ofNanos(wire.getAgeNanos()),
          size(wire.getMinBytes()),
          size(wire.getHeldBytes()),
          size(wire.getMaxBytes()));
    } catch (IllegalArgumentException e) {
      throw new MalformedFrameException("retention is invalid: " + e.getMessage(), e);
    }
  }

  private static long size(long wire) {
    return wire == -1 ? Long.MAX_VALUE : wire;
  }

  private static ForwardRequest forwardRequest(Header.ForwardRequest wire) {
    return new ForwardRequest(
        natural("term", wire.getTerm()),
        natural("session", wire.getSession()),
        natural("forward_id", wire.getForwardId()),
        natural("applied_index", wire.getAppliedIndex()));
  }

  private static ForwardResponse forwardResponse(Header.ForwardResponse wire) {
    List<Verdict> verdicts = new ArrayList<>(wire.getVerdictsCount());
    for (Header.Verdict verdict : wire.getVerdictsList()) {
      verdicts.add(verdict(verdict));
    }
    return new ForwardResponse(
        natural("term", wire.getTerm()),
        natural("session", wire.getSession()),
        natural("forward_id", wire.getForwardId()),
        switch (wire.getStatus()) {
          case ACCEPTED -> ForwardResponse.Status.ACCEPTED;
          case NOT_LEADER -> ForwardResponse.Status.NOT_LEADER;
          case SEND_AGAIN -> ForwardResponse.Status.SEND_AGAIN;
          case SUPERSEDED -> ForwardResponse.Status.SUPERSEDED;
          case STATUS_UNSPECIFIED, UNRECOGNIZED ->
              throw new MalformedFrameException("unknown status " + wire.getStatusValue());
        },
        List.copyOf(verdicts),
        (int) natural("first_verdict", wire.getFirstVerdict()),
        (int) natural("total_verdicts", wire.getTotalVerdicts()),
        natural("last_index", wire.getLastIndex()));
  }

  private static Verdict verdict(Header.Verdict wire) {
    Verdict.Kind kind =
        switch (wire.getKind()) {
          case DUPLICATE -> Verdict.Kind.DUPLICATE;
          case GAP -> Verdict.Kind.GAP;
          case UNKNOWN_PRODUCER -> Verdict.Kind.UNKNOWN_PRODUCER;
          case KIND_UNSPECIFIED, UNRECOGNIZED ->
              throw new MalformedFrameException("unknown verdict kind " + wire.getKindValue());
        };
    if (wire.getCount() < 1) {
      throw new MalformedFrameException("verdict on " + wire.getCount() + " sequences");
    }
    return new Verdict(
        producer(wire.getProducer()),
        natural("first_sequence", wire.getFirstSequence()),
        wire.getCount(),
        kind,
        natural("expected_sequence", wire.getExpectedSequence()),
        natural("committed_index", wire.getCommittedIndex()));
  }

  private static ProducerId producer(ByteString utf8) {
    int length = utf8.size();
    ByteBuffer buffer = utf8.asReadOnlyByteBuffer();
    ProducerId id = ProducerId.copyOf(buffer, buffer.position(), length);
    ByteString name = id.isInternal() ? utf8.substring(1) : utf8;
    if (name.isEmpty() || length > EntryLayout.MAX_PRODUCER_ID_BYTES || !name.isValidUtf8()) {
      throw new MalformedFrameException("producer with " + length + " bytes is not a producer id");
    }
    return id;
  }

  private static ReadIndexRequest readIndexRequest(Header.ReadIndexRequest wire) {
    return new ReadIndexRequest(
        natural("term", wire.getTerm()),
        natural("session", wire.getSession()),
        natural("read_id", wire.getReadId()));
  }

  private static ReadIndexResponse readIndexResponse(Header.ReadIndexResponse wire) {
    return new ReadIndexResponse(
        natural("term", wire.getTerm()),
        natural("session", wire.getSession()),
        natural("read_id", wire.getReadId()),
        natural("read_index", wire.getReadIndex()),
        wire.getClockMillis());
  }

  private static TrimRequest trimRequest(Header.TrimRequest wire) {
    try {
      return new TrimRequest(
          natural("term", wire.getTerm()),
          TrimState.decode(wire.getWanted().asReadOnlyByteBuffer()),
          new LogSettings(
              (int) Math.max(1, natural("max_producers", wire.getMaxProducers())),
              Math.max(1, natural("producer_expiry_nanos", wire.getProducerExpiryNanos()))));
    } catch (MalformedEntryException e) {
      throw new MalformedFrameException("wanted is " + e.getMessage(), e);
    }
  }

  private static SnapshotRequest snapshotRequest(Header.SnapshotRequest wire) {
    return new SnapshotRequest(
        natural("term", wire.getTerm()),
        natural("request_id", wire.getRequestId()),
        natural("snapshot_id", wire.getSnapshotId()),
        (int) natural("total_bytes", wire.getTotalBytes()),
        (int) natural("position", wire.getPosition()));
  }

  private static SnapshotResponse snapshotResponse(Header.SnapshotResponse wire) {
    return new SnapshotResponse(
        natural("term", wire.getTerm()),
        natural("request_id", wire.getRequestId()),
        (int) natural("received_bytes", wire.getReceivedBytes()));
  }

  private static RaftMessage repair(Header.Repair wire, BiFunction<Long, Long, RaftMessage> kind) {
    return kind.apply(natural("term", wire.getTerm()), natural("index", wire.getIndex()));
  }

  /**
   * Rejects a term, index or id above {@code Long.MAX_VALUE}, which the wire's unsigned 64 bits can
   * represent.
   */
  private static long natural(String field, long value) {
    if (value < 0) {
      throw new MalformedFrameException(field + " is over 2^63-1: " + Long.toUnsignedString(value));
    }
    return value;
  }
}
