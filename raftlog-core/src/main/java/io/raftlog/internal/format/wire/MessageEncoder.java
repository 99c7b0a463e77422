package io.raftlog.internal.format.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftlog.NodeId;
import io.raftlog.Retention;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.ProducerId;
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

/** Converts messages to protobuf, one method per kind. Stateless. */
final class MessageEncoder {
  private MessageEncoder() {}

  static Header.Builder put(Header.Builder header, RaftMessage message) {
    return switch (message.kind()) {
      case PRE_VOTE_REQUEST -> header.setPreVoteRequest(preVoteRequest((PreVoteRequest) message));
      case PRE_VOTE_RESPONSE ->
          header.setPreVoteResponse(preVoteResponse((PreVoteResponse) message));
      case VOTE_REQUEST -> header.setVoteRequest(voteRequest((VoteRequest) message));
      case VOTE_RESPONSE -> header.setVoteResponse(voteResponse((VoteResponse) message));
      case APPEND_REQUEST -> header.setAppendRequest(appendRequest((AppendRequest) message));
      case APPEND_RESPONSE -> header.setAppendResponse(appendResponse((AppendResponse) message));
      case TIMEOUT_NOW -> header.setTimeoutNow(timeoutNow((TimeoutNow) message));
      case FORWARD_REQUEST -> header.setForwardRequest(forwardRequest((ForwardRequest) message));
      case FORWARD_RESPONSE ->
          header.setForwardResponse(forwardResponse((ForwardResponse) message));
      case READ_INDEX_REQUEST ->
          header.setReadIndexRequest(readIndexRequest((ReadIndexRequest) message));
      case READ_INDEX_RESPONSE ->
          header.setReadIndexResponse(readIndexResponse((ReadIndexResponse) message));
      case REPAIR_REQUEST ->
          header.setRepairRequest(repair(message.term(), ((RepairRequest) message).index()));
      case REPAIR_RESPONSE ->
          header.setRepairResponse(repair(message.term(), ((RepairResponse) message).index()));
      case TRIM_REQUEST -> header.setTrimRequest(trimRequest((TrimRequest) message));
      case SNAPSHOT_REQUEST ->
          header.setSnapshotRequest(snapshotRequest((SnapshotRequest) message));
      case SNAPSHOT_RESPONSE ->
          header.setSnapshotResponse(snapshotResponse((SnapshotResponse) message));
    };
  }

  private static Header.PreVoteRequest preVoteRequest(PreVoteRequest message) {
    Header.PreVoteRequest.Builder wire =
        Header.PreVoteRequest.newBuilder()
            .setTerm(message.term())
            .setLastIndex(message.lastIndex())
            .setLastTerm(message.lastTerm());
    for (NodeId member : message.members()) {
      wire.addMembers(member.value());
    }
    return wire.build();
  }

  private static Header.PreVoteResponse preVoteResponse(PreVoteResponse message) {
    return Header.PreVoteResponse.newBuilder()
        .setTerm(message.term())
        .setRequestTerm(message.requestTerm())
        .setGranted(message.granted())
        .build();
  }

  private static Header.VoteRequest voteRequest(VoteRequest message) {
    Header.VoteRequest.Builder wire =
        Header.VoteRequest.newBuilder()
            .setTerm(message.term())
            .setLastIndex(message.lastIndex())
            .setLastTerm(message.lastTerm())
            .setTransfer(message.transfer());
    for (NodeId member : message.members()) {
      wire.addMembers(member.value());
    }
    return wire.build();
  }

  private static Header.VoteResponse voteResponse(VoteResponse message) {
    return Header.VoteResponse.newBuilder()
        .setTerm(message.term())
        .setGranted(message.granted())
        .build();
  }

  private static Header.AppendRequest appendRequest(AppendRequest message) {
    return Header.AppendRequest.newBuilder()
        .setTerm(message.term())
        .setRequestId(message.requestId())
        .setPrevIndex(message.prevIndex())
        .setPrevTerm(message.prevTerm())
        .setCommitIndex(message.commitIndex())
        .setDeferrable(message.isDeferrable())
        .setAcknowledgedIndex(message.acknowledgedIndex())
        .setPlanned(message.isPlanned())
        .build();
  }

  private static Header.AppendResponse appendResponse(AppendResponse message) {
    Header.AppendResponse.Builder wire = Header.AppendResponse.newBuilder();
    Retention retention = message.retention();
    if (retention != null) {
      wire.setRetention(
          Header.Retention.newBuilder()
              .setAgeNanos(retention.age().toNanos())
              .setMinBytes(size(retention.minBytes()))
              .setHeldBytes(size(retention.heldBytes()))
              .setMaxBytes(size(retention.maxBytes())));
    }
    return wire.setTerm(message.term())
        .setUndeclared(message.isUndeclared())
        .setRequestId(message.requestId())
        .setSuccess(message.success())
        .setMatchIndex(message.matchIndex())
        .setRejectedIndex(message.rejectedIndex())
        .setConflictIndex(message.conflictIndex())
        .setConflictTerm(message.conflictTerm())
        .setConflictFirstIndex(message.conflictFirstIndex())
        .setWantsCommit(message.wantsCommit())
        .setReluctant(message.isReluctant())
        .setDeferrable(message.isDeferrable())
        .build();
  }

  private static Header.TimeoutNow timeoutNow(TimeoutNow message) {
    return Header.TimeoutNow.newBuilder()
        .setTerm(message.term())
        .setNamed(message.isNamed())
        .build();
  }

  private static Header.ForwardRequest forwardRequest(ForwardRequest message) {
    return Header.ForwardRequest.newBuilder()
        .setTerm(message.term())
        .setSession(message.session())
        .setForwardId(message.forwardId())
        .setAppliedIndex(message.appliedIndex())
        .build();
  }

  private static Header.ForwardResponse forwardResponse(ForwardResponse message) {
    Header.ForwardResponse.Builder wire =
        Header.ForwardResponse.newBuilder()
            .setTerm(message.term())
            .setSession(message.session())
            .setForwardId(message.forwardId())
            .setStatus(
                switch (message.status()) {
                  case ACCEPTED -> Header.ForwardResponse.Status.ACCEPTED;
                  case NOT_LEADER -> Header.ForwardResponse.Status.NOT_LEADER;
                  case SEND_AGAIN -> Header.ForwardResponse.Status.SEND_AGAIN;
                  case SUPERSEDED -> Header.ForwardResponse.Status.SUPERSEDED;
                })
            .setFirstVerdict(message.firstVerdict())
            .setTotalVerdicts(message.totalVerdicts())
            .setLastIndex(message.lastIndex());
    for (Verdict verdict : message.verdicts()) {
      wire.addVerdicts(verdict(verdict));
    }
    return wire.build();
  }

  private static Header.Verdict verdict(Verdict verdict) {
    return Header.Verdict.newBuilder()
        .setProducer(bytes(verdict.producer()))
        .setFirstSequence(verdict.firstSequence())
        .setCount(verdict.count())
        .setKind(
            switch (verdict.kind()) {
              case DUPLICATE -> Header.Verdict.Kind.DUPLICATE;
              case GAP -> Header.Verdict.Kind.GAP;
              case UNKNOWN_PRODUCER -> Header.Verdict.Kind.UNKNOWN_PRODUCER;
            })
        .setExpectedSequence(verdict.expectedSequence())
        .setCommittedIndex(verdict.committedIndex())
        .build();
  }

  private static ByteString bytes(ProducerId producer) {
    ByteBuffer utf8 = ByteBuffer.allocate(producer.length());
    producer.put(utf8);
    return UnsafeByteOperations.unsafeWrap(utf8.flip());
  }

  private static Header.ReadIndexRequest readIndexRequest(ReadIndexRequest message) {
    return Header.ReadIndexRequest.newBuilder()
        .setTerm(message.term())
        .setSession(message.session())
        .setReadId(message.readId())
        .build();
  }

  private static Header.ReadIndexResponse readIndexResponse(ReadIndexResponse message) {
    return Header.ReadIndexResponse.newBuilder()
        .setTerm(message.term())
        .setSession(message.session())
        .setReadId(message.readId())
        .setReadIndex(message.readIndex())
        .setClockMillis(message.clockMillis())
        .build();
  }

  private static long size(long bytes) {
    return bytes == Long.MAX_VALUE ? -1 : bytes;
  }

  private static Header.TrimRequest trimRequest(TrimRequest message) {
    Header.TrimRequest.Builder wire = Header.TrimRequest.newBuilder();
    LogSettings settings = message.minSettings();
    if (!settings.equals(LogSettings.LOWEST)) {
      wire.setMaxProducers(settings.maxProducers())
          .setProducerExpiryNanos(settings.producerExpiryNanos());
    }
    return wire.setTerm(message.term())
        .setWanted(ByteString.copyFrom(message.wanted().encode()))
        .build();
  }

  private static Header.SnapshotRequest snapshotRequest(SnapshotRequest message) {
    return Header.SnapshotRequest.newBuilder()
        .setTerm(message.term())
        .setRequestId(message.requestId())
        .setSnapshotId(message.snapshotId())
        .setTotalBytes(message.totalBytes())
        .setPosition(message.position())
        .build();
  }

  private static Header.SnapshotResponse snapshotResponse(SnapshotResponse message) {
    return Header.SnapshotResponse.newBuilder()
        .setTerm(message.term())
        .setRequestId(message.requestId())
        .setReceivedBytes(message.receivedBytes())
        .build();
  }

  private static Header.Repair repair(long term, long index) {
    return Header.Repair.newBuilder().setTerm(term).setIndex(index).build();
  }
}
