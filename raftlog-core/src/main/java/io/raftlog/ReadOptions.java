package io.raftlog;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Options of a read. Immutable; begin with {@link #DEFAULT}.
 *
 * @param maxRecords the most records to return, at least 1. A result may have fewer, but has at
 *     least one if there is one. It is limited to 4 MiB, or less while the node holds much for
 *     other readers, and ends where the disk would have to be read again, which is done about 1 MiB
 *     at a time
 * @param consistency which records the read must see
 * @param timeout how long a read may wait until a leader has confirmed what the read must see, and
 *     this node has applied it. For linearizable reads and those with a maxStaleness
 * @param waitFor how long a read at the end of the log waits for a record; zero for not at all
 * @param atLeast the end offset up to which this node must know the log; 0 for no minimum
 * @param maxStaleness how far a local read may lag behind the log; null for any time
 */
public record ReadOptions(
    int maxRecords,
    Consistency consistency,
    Duration timeout,
    Duration waitFor,
    long atLeast,
    @Nullable Duration maxStaleness) {
  /** The default for the most records that a read returns: 10. */
  public static final int DEFAULT_MAX_RECORDS = 10;

  /**
   * 10 records, local, 10 seconds to wait for a leader, no waiting at the end of the log, no
   * minimum.
   */
  public static final ReadOptions DEFAULT =
      new ReadOptions(
          DEFAULT_MAX_RECORDS, Consistency.LOCAL, Duration.ofSeconds(10), Duration.ZERO, 0, null);

  /** Checks the values. */
  public ReadOptions {
    if (maxRecords < 1) {
      throw new IllegalArgumentException("maxRecords must be at least 1, is " + maxRecords);
    }
    Objects.requireNonNull(consistency, "consistency must not be null");
    Objects.requireNonNull(timeout, "timeout must not be null");
    Objects.requireNonNull(waitFor, "waitFor must not be null");
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("timeout must be positive, is " + timeout);
    }
    if (waitFor.isNegative()) {
      throw new IllegalArgumentException("waitFor must not be negative, is " + waitFor);
    }
    if (atLeast < 0) {
      throw new IllegalArgumentException("atLeast must not be negative, is " + atLeast);
    }
    if (maxStaleness != null && maxStaleness.isNegative()) {
      throw new IllegalArgumentException("maxStaleness must not be negative, is " + maxStaleness);
    }
  }

  /**
   * Returns a copy with another number of records.
   *
   * @param newMaxRecords the most records to return, at least 1
   * @return the changed options
   */
  public ReadOptions withMaxRecords(int newMaxRecords) {
    return new ReadOptions(newMaxRecords, consistency, timeout, waitFor, atLeast, maxStaleness);
  }

  /**
   * Returns a copy with another consistency.
   *
   * @param newConsistency which records the read must see
   * @return the changed options
   */
  public ReadOptions withConsistency(Consistency newConsistency) {
    return new ReadOptions(maxRecords, newConsistency, timeout, waitFor, atLeast, maxStaleness);
  }

  /**
   * Returns a copy with another time limit for a leader's confirmation.
   *
   * @param newTimeout how long a read may wait until a leader has confirmed what the read must see,
   *     and this node has applied it; more than zero
   * @return the changed options
   */
  public ReadOptions withTimeout(Duration newTimeout) {
    return new ReadOptions(maxRecords, consistency, newTimeout, waitFor, atLeast, maxStaleness);
  }

  /**
   * Returns a copy for a long-poll: a read at the end of the log completes as soon as this node
   * knows one more committed record, or with an empty result when the time is up. Waiting costs no
   * thread. If the read also has {@link #withAtLeast}, this time limits both waits together.
   *
   * @param newWaitFor how long to wait, from the call on; zero for not at all
   * @return the changed options
   */
  public ReadOptions withWaitFor(Duration newWaitFor) {
    return new ReadOptions(maxRecords, consistency, timeout, newWaitFor, atLeast, maxStaleness);
  }

  /**
   * Returns a copy that makes a read wait until this node knows the log up to an end offset. Use it
   * to read your own writes on another node: pass {@code appended.offset() + 1} of an append there,
   * or the {@code nextOffset} of a result from there. The read fails with {@link
   * StaleReadException} when that takes longer than {@code waitFor}, or than the log's append
   * timeout if there is no {@code waitFor}.
   *
   * @param newAtLeast the end offset, exclusive; 0 for no minimum
   * @return the changed options
   */
  public ReadOptions withAtLeast(long newAtLeast) {
    return new ReadOptions(maxRecords, consistency, timeout, waitFor, newAtLeast, maxStaleness);
  }

  /**
   * Returns a copy that limits how far a local read may lag: the read sees every record that was
   * committed this long before the call, or fails.
   *
   * <p>The read is served at once if this node has asked a leader since then, for another such read
   * or a linearizable one, and the leader has answered. Heartbeats do not count. Otherwise this
   * node asks the leader, as for a linearizable read, once for all waiting reads. The read fails
   * with {@link StaleReadException} when this node has not applied within {@code timeout} what a
   * leader confirmed. Clocks of different nodes are never compared.
   *
   * @param newMaxStaleness the longest lag; zero asks the leader for each read
   * @return the changed options
   */
  public ReadOptions withMaxStaleness(Duration newMaxStaleness) {
    return new ReadOptions(maxRecords, consistency, timeout, waitFor, atLeast, newMaxStaleness);
  }
}
