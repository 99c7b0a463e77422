package io.raftlog.internal.format.entry;

import java.util.concurrent.TimeUnit;

/**
 * Records whether a client's producer is open or closed, so that unused producer ids can be
 * evicted. The state is encoded in the <i>nonce</i> of the producer's registration, which is
 * otherwise a random number that identifies the registration. Every raftlog version stores and
 * replicates nonces without interpreting them, so this encoding is safe during a rolling update.
 *
 * <p>From the highest bit, an open producer's nonce has "opn" in ASCII and 40 random bits. A closed
 * producer's nonce has "clsd" in ASCII and the lowest 32 bits of the next sequence number. It has
 * "clsr" instead if the producer <i>resumes</i>: its owner asked for the last sequence number
 * before appending, and would repeat its records after an eviction.
 */
public final class ClientNonces {
  /**
   * How often a client checks its open producers. It renews the registration of an idle producer
   * within two checks, so that the producer does not count as abandoned.
   */
  public static final long CHECK_NANOS = TimeUnit.HOURS.toNanos(1);

  /** The idle time after which an open producer's client is presumed dead. */
  public static final long ABANDONED_NANOS = 6 * CHECK_NANOS;

  private static final long OPEN = 0x6f706e00_00000000L;
  private static final long RANDOM_BITS = (1L << 40) - 1;
  private static final long CLOSED = 0x636c7364_00000000L;
  private static final long CLOSED_RESUMING = 0x636c7372_00000000L;
  private static final long SEQUENCE_BITS = (1L << 32) - 1;

  private ClientNonces() {}

  /**
   * Returns the nonce for the registration of an open producer. The client must renew such a
   * registration while the producer is idle.
   */
  public static long open(long random) {
    return OPEN | (random & RANDOM_BITS);
  }

  /**
   * Returns the nonce that marks a producer as closed. The nonce includes the producer's next
   * sequence number, so it no longer matches if someone later appends under the same id with an
   * explicit sequence number. The id then counts as in use again.
   */
  public static long closed(long nextSequence) {
    return CLOSED | (nextSequence & SEQUENCE_BITS);
  }

  /** Like {@link #closed}, for a producer that resumes. */
  public static long closedResuming(long nextSequence) {
    return CLOSED_RESUMING | (nextSequence & SEQUENCE_BITS);
  }

  /**
   * Whether the owner of an unused id may come back to resume. An abandoned id counts too, because
   * its owner had no chance to say so.
   */
  public static boolean mayResume(long nonce, long nextSequence) {
    return nextSequence > 0 && (nonce & ~SEQUENCE_BITS) != CLOSED;
  }

  /** Whether a nonce marks a producer as closed. */
  public static boolean isClose(long nonce) {
    return (nonce & ~SEQUENCE_BITS) == CLOSED || (nonce & ~SEQUENCE_BITS) == CLOSED_RESUMING;
  }

  /** Whether a nonce is known to come from a client. */
  public static boolean isOfClient(long nonce) {
    return isClose(nonce) || (nonce & ~RANDOM_BITS) == OPEN;
  }

  /** Whether a producer was closed or abandoned by its client, so that its id may be evicted. */
  public static boolean isUnused(long nonce, long nextSequence, long idleNanos) {
    if (isClose(nonce)) {
      // Sequence 0 counts as unused too. A client closes a producer by registering it again, and if
      // that call is retried after the eviction, it recreates the id without any records.
      return (nonce & SEQUENCE_BITS) == (nextSequence & SEQUENCE_BITS) || nextSequence == 0;
    }
    return (nonce & ~RANDOM_BITS) == OPEN && idleNanos >= ABANDONED_NANOS;
  }
}
