package io.raftlog.internal.format.message;

/** A message between the replicas of one log. */
public sealed interface RaftMessage
    permits PreVoteRequest,
        PreVoteResponse,
        VoteRequest,
        VoteResponse,
        AppendRequest,
        AppendResponse,
        TimeoutNow,
        ForwardRequest,
        ForwardResponse,
        ReadIndexRequest,
        ReadIndexResponse,
        TrimRequest,
        SnapshotRequest,
        SnapshotResponse,
        RepairRequest,
        RepairResponse {
  /** One constant per kind, for exhaustive switches. */
  enum Kind {
    PRE_VOTE_REQUEST,
    PRE_VOTE_RESPONSE,
    VOTE_REQUEST,
    VOTE_RESPONSE,
    APPEND_REQUEST,
    APPEND_RESPONSE,
    TIMEOUT_NOW,
    FORWARD_REQUEST,
    FORWARD_RESPONSE,
    READ_INDEX_REQUEST,
    READ_INDEX_RESPONSE,
    TRIM_REQUEST,
    SNAPSHOT_REQUEST,
    SNAPSHOT_RESPONSE,
    REPAIR_REQUEST,
    REPAIR_RESPONSE
  }

  Kind kind();

  /**
   * The sender's term; for a pre-vote request the term that the sender would have.
   *
   * @return the term
   */
  long term();

  /**
   * Whether the message may wait until the receiver runs anyway, at its next heartbeat interval,
   * instead of waking it. True for the heartbeats of an idle log and the responses to them.
   *
   * @return whether it may wait
   */
  default boolean isDeferrable() {
    return false;
  }
}
