package io.raftlog;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Options of a read. Immutable; begin with {@link #DEFAULT}.
 *
 * @param maxRecords the maximum number of records to return, at least 1. A result may contain fewer
 *     records, but is not empty if a record is available. It is limited to 4 MiB, or less while
 *     other readers use much memory, and ends where another disk read (of about 1 MiB) would be
 *     needed
 * @param consistency which records the read must see
 * @param timeout how long a read may wait until a leader has confirmed what the read must see, and
 *     this node has applied it. Applies to linearizable reads, and to reads with a {@code
 *     maxStaleness}
 * @param waitFor how long a read at the end of the log waits for a record; zero to return
 *     immediately
 * @param atLeast the committed end offset that this node must have reached before it serves the
 *     read; 0 for no minimum
 * @param maxStaleness how far a local read may lag behind the log; null for no limit
 * @param key the key whose records to return; null for all records
 */
public record ReadOptions(
    int maxRecords,
    Consistency consistency,
    Duration timeout,
    Duration waitFor,
    long atLeast,
    @Nullable Duration maxStaleness,
    @Nullable ByteBuffer key) {
  /** The default maximum number of records that a read returns: 10. */
  public static final int DEFAULT_MAX_RECORDS = 10;

  /**
   * The default options: a local read of up to 10 records, with a 10-second timeout for a leader's
   * confirmation, no long polling and no minimum end offset.
   */
  public static final ReadOptions DEFAULT =
      new ReadOptions(
          DEFAULT_MAX_RECORDS,
          Consistency.LOCAL,
          Duration.ofSeconds(10),
          Duration.ZERO,
          0,
          null,
          null);

  /** Checks the values. */
  public ReadOptions {
    if (maxRecords < 1) {
      throw new IllegalArgumentException("maxRecords must be at least 1, but was " + maxRecords);
    }
    Objects.requireNonNull(consistency, "consistency must not be null");
    Objects.requireNonNull(timeout, "timeout must not be null");
    Objects.requireNonNull(waitFor, "waitFor must not be null");
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("timeout must be positive, but was " + timeout);
    }
    if (waitFor.isNegative()) {
      throw new IllegalArgumentException("waitFor must not be negative, but was " + waitFor);
    }
    if (atLeast < 0) {
      throw new IllegalArgumentException("atLeast must not be negative, but was " + atLeast);
    }
    if (maxStaleness != null && maxStaleness.isNegative()) {
      throw new IllegalArgumentException(
          "maxStaleness must not be negative, but was " + maxStaleness);
    }
    key = key == null ? null : key.asReadOnlyBuffer();
  }

  /**
   * Returns the key whose records to return.
   *
   * @return a new read-only view of the key; null for all records
   */
  @Override
  public @Nullable ByteBuffer key() {
    return key == null ? null : key.duplicate();
  }

  /**
   * Returns a copy with the given maximum number of records.
   *
   * @param newMaxRecords the maximum number of records to return, at least 1
   * @return the changed options
   */
  public ReadOptions withMaxRecords(int newMaxRecords) {
    return new ReadOptions(
        newMaxRecords, consistency, timeout, waitFor, atLeast, maxStaleness, key);
  }

  /**
   * Returns a copy with the given consistency.
   *
   * @param newConsistency which records the read must see
   * @return the changed options
   */
  public ReadOptions withConsistency(Consistency newConsistency) {
    return new ReadOptions(
        maxRecords, newConsistency, timeout, waitFor, atLeast, maxStaleness, key);
  }

  /**
   * Returns a copy with the given timeout for a leader's confirmation.
   *
   * @param newTimeout how long a read may wait until a leader has confirmed what the read must see,
   *     and this node has applied it; more than zero
   * @return the changed options
   */
  public ReadOptions withTimeout(Duration newTimeout) {
    return new ReadOptions(
        maxRecords, consistency, newTimeout, waitFor, atLeast, maxStaleness, key);
  }

  /**
   * Returns a copy for a long-poll: a read at the end of the log completes as soon as this node
   * learns that another record is committed, or with an empty result when the time is up. Waiting
   * costs no thread. If the read also uses {@link #withAtLeast}, this time includes the wait for
   * the minimum end offset.
   *
   * <p>In the log of a state machine, an internal record can end the wait with an empty result.
   *
   * @param newWaitFor how long to wait, measured from the call; zero to return immediately
   * @return the changed options
   */
  public ReadOptions withWaitFor(Duration newWaitFor) {
    return new ReadOptions(
        maxRecords, consistency, timeout, newWaitFor, atLeast, maxStaleness, key);
  }

  /**
   * Returns a copy that makes a read wait until this node's committed end offset has reached a
   * minimum. Use it to read your own writes on another node: pass {@code appended.offset() + 1}
   * from an append on the first node, or the {@code nextOffset} of a read on that node. The read
   * fails with {@link StaleReadException} when catching up takes longer than {@code waitFor}, or
   * than the log's append timeout if there is no {@code waitFor}. On a client, a read without
   * {@code waitFor} fails with {@link NoLeaderException} if its {@link #timeout} expires first.
   *
   * @param newAtLeast the end offset, exclusive; 0 for no minimum
   * @return the changed options
   */
  public ReadOptions withAtLeast(long newAtLeast) {
    return new ReadOptions(
        maxRecords, consistency, timeout, waitFor, newAtLeast, maxStaleness, key);
  }

  /**
   * Returns a copy that limits how far a local read may lag: the read sees every record that was
   * committed this long before the call, or fails.
   *
   * <p>The read is served immediately if a leader has confirmed a bounded-staleness or linearizable
   * read that this node began within that time. Heartbeats do not count. Otherwise this node asks
   * the leader, as for a linearizable read, once for all waiting reads. The read fails with {@link
   * StaleReadException} when this node has not caught up with a leader's confirmed commit index
   * within {@code timeout}. Clocks of different nodes are never compared.
   *
   * @param newMaxStaleness the longest lag; zero asks the leader for each read
   * @return the changed options
   */
  public ReadOptions withMaxStaleness(Duration newMaxStaleness) {
    return new ReadOptions(
        maxRecords, consistency, timeout, waitFor, atLeast, newMaxStaleness, key);
  }

  /**
   * Returns a copy that reads only the records with one key. The read continues until it finds such
   * a record, so an empty result still means that it has reached the end. It uses the log's key
   * index if there is one, and otherwise scans the log. A client downloads only the key's records.
   * With {@link #withWaitFor}, it waits for a record with that key.
   *
   * @param newKey the key's bytes, which are copied
   * @return the changed options
   */
  public ReadOptions withKey(byte[] newKey) {
    return withKeyOf(Message.ofText("").withKey(newKey));
  }

  /**
   * Like {@link #withKey(byte[])}, for a key that was appended as text.
   *
   * @param newKey the key
   * @return the changed options
   * @throws IllegalArgumentException when the text contains an unpaired surrogate
   */
  public ReadOptions withKey(String newKey) {
    return withKeyOf(Message.ofText("").withTextKey(newKey));
  }

  private ReadOptions withKeyOf(Message message) {
    return new ReadOptions(
        maxRecords, consistency, timeout, waitFor, atLeast, maxStaleness, message.key());
  }
}
