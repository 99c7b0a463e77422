package io.raftlog.examples.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A job and its state transitions. Immutable, so queries may return it.
 *
 * @param payload the work to do; empty once the job is done
 * @param at the time in epoch milliseconds at which the delay or lease ends, or, in other states,
 *     at which the state began
 * @param attempts the number of leases since the job was submitted or revived
 * @param lease the number of the latest lease, or 0 if the job was never leased
 * @param note the result of a job that is done; otherwise the last error, or empty
 */
record Job(
    long id,
    String queue,
    String payload,
    Policy policy,
    State state,
    long at,
    int attempts,
    long lease,
    String note) {
  static final int MAX_PAYLOAD_BYTES = 128 << 10;
  static final int MAX_NOTE_BYTES = 1024;
  static final long MAX_BACKOFF_MILLIS = 3_600_000;

  /** The estimated memory used by a job object and its index entries. */
  private static final int OVERHEAD_BYTES = 512;

  enum State {
    /** Waits for the end of its delay or back-off. */
    DELAYED,
    READY,
    LEASED,
    DONE,
    /** The job failed fatally or used up its attempts. It stays until it is revived or deleted. */
    DEAD
  }

  /** The options chosen at submission. A job with a higher priority is leased first. */
  record Policy(long priority, long maxAttempts, long backoffMillis) {
    /** The back-off doubles with each failed attempt. */
    long backoffAfter(int attempts) {
      int doublings = Math.min(attempts - 1, Integer.SIZE);
      return Math.min(backoffMillis << doublings, MAX_BACKOFF_MILLIS);
    }
  }

  static Job submitted(long id, String queue, String payload, Policy policy, long nowMillis) {
    return new Job(id, queue, payload, policy, State.READY, nowMillis, 0, 0, "");
  }

  Job delayedBy(long millis) {
    return millis == 0 ? this : in(State.DELAYED, at + millis, note);
  }

  Job leased(long number, long untilMillis) {
    return new Job(
        id, queue, payload, policy, State.LEASED, untilMillis, attempts + 1, number, note);
  }

  Job extended(long untilMillis) {
    return in(State.LEASED, Math.max(at, untilMillis), note);
  }

  Job completed(String result, long nowMillis) {
    return withoutPayload().in(State.DONE, nowMillis, result);
  }

  Job failed(String error, boolean isFatal, long nowMillis) {
    if (isFatal || attempts >= policy.maxAttempts()) {
      return in(State.DEAD, nowMillis, error);
    }
    return in(State.READY, nowMillis, error).delayedBy(policy.backoffAfter(attempts));
  }

  /**
   * Returns the job after its delay or lease has expired. An expired lease counts as a failed
   * attempt, so a job that crashes its workers eventually becomes {@code DEAD}.
   */
  Job timedOut() {
    return state == State.LEASED
        ? failed("the lease has expired", false, at)
        : in(State.READY, at, note);
  }

  Job revived(long nowMillis) {
    return new Job(id, queue, payload, policy, State.READY, nowMillis, 0, lease, note);
  }

  Job withoutPayload() {
    return new Job(id, queue, "", policy, state, at, attempts, lease, note);
  }

  private Job in(State next, long atMillis, String nextNote) {
    return new Job(id, queue, payload, policy, next, atMillis, attempts, lease, nextNote);
  }

  /**
   * Returns the bytes that this job counts against the memory limits. An unfinished job reserves
   * space for the largest note, so a worker can report its outcome even when the queues are full.
   */
  long weightBytes() {
    return OVERHEAD_BYTES
        + (state == State.DONE
            ? note.getBytes(UTF_8).length
            : payload.getBytes(UTF_8).length + (long) MAX_NOTE_BYTES);
  }
}
