package io.raftlog.examples.broker;

import io.raftlog.BackpressureException;
import io.raftlog.Failure;
import io.raftlog.LogFailedException;
import io.raftlog.NoLeaderException;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLogException;
import io.raftlog.SequenceGapException;
import io.raftlog.SequenceReusedException;
import io.raftlog.SequenceTrimmedException;
import io.raftlog.UnknownProducerException;
import org.slf4j.LoggerFactory;

/** Tells a client why its request failed. */
public final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final String REPEAT =
      "; repeat the call on any node. A change may still be applied";

  /** The status codes of gRPC that the broker uses, each with its HTTP status. */
  public enum Code {
    INVALID_ARGUMENT(400),
    PERMISSION_DENIED(403),
    NOT_FOUND(404),
    ALREADY_EXISTS(409),
    FAILED_PRECONDITION(409),
    OUT_OF_RANGE(416),
    RESOURCE_EXHAUSTED(429),
    INTERNAL(500),
    UNAVAILABLE(503);

    public final int httpStatus;

    Code(int httpStatus) {
      this.httpStatus = httpStatus;
    }
  }

  private final Code code;

  public Refusal(Code code, String reason) {
    super(reason, null, false, false);
    this.code = code;
  }

  /**
   * Converts any failure to an error for the client. An unexpected failure is logged, and its
   * message is hidden from the client.
   */
  public static Refusal of(Throwable thrown) {
    Throwable failure = Failure.of(thrown).cause();
    if (failure instanceof Refusal refusal) {
      return refusal;
    }
    if (failure instanceof RaftLogException known) {
      return translate(known);
    }
    if (Failure.of(failure).retry() == Failure.Retry.LATER) {
      return new Refusal(Code.UNAVAILABLE, "no result in time" + REPEAT);
    }
    LoggerFactory.getLogger(Refusal.class).error("unexpected failure", failure);
    return new Refusal(Code.INTERNAL, "internal error; see the node's log");
  }

  /**
   * Rewords a raftlog failure in terms of the broker's API, because raftlog's own messages refer to
   * its Java API.
   */
  private static Refusal translate(RaftLogException failure) {
    if (failure instanceof SequenceGapException gap) {
      return new Refusal(
          Code.FAILED_PRECONDITION, "the producer's next sequence is " + gap.expectedSequence());
    }
    if (failure instanceof SequenceReusedException reused) {
      return new Refusal(
          Code.FAILED_PRECONDITION,
          "this sequence belongs to the message at offset "
              + reused.offset()
              + "; use the next sequence, or another producer");
    }
    if (failure instanceof SequenceTrimmedException trimmed) {
      return new Refusal(
          Code.FAILED_PRECONDITION,
          "this sequence belongs to a deleted message; the producer's next sequence is "
              + trimmed.nextSequence());
    }
    if (failure instanceof UnknownProducerException) {
      return new Refusal(
          Code.FAILED_PRECONDITION, "the producer is new or forgotten; begin with sequence 0");
    }
    if (failure instanceof OffsetOutOfRangeException || failure instanceof OffsetTrimmedException) {
      return new Refusal(Code.OUT_OF_RANGE, "the offset is deleted, or beyond the end");
    }
    if (failure instanceof BackpressureException) {
      return new Refusal(Code.RESOURCE_EXHAUSTED, "this node is overloaded, or disks are full");
    }
    if (failure instanceof LogFailedException failed
        && failed.reason() == LogFailedException.Reason.LOG_DELETED) {
      return new Refusal(Code.NOT_FOUND, "the topic was deleted");
    }
    String cause =
        failure instanceof NoLeaderException
            ? "this node reaches no majority"
            : "this node has no result";
    return new Refusal(Code.UNAVAILABLE, cause + REPEAT);
  }

  public Code code() {
    return code;
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
