package io.raftlog.internal.consumer.failures;

/**
 * The delivery state of the record at a slice's committed offset: its number of attempts, and any
 * wait before the next attempt. The slice's owner stores this marker in the log for the next owner.
 *
 * <p>A consumer becomes a slice's owner by appending a <i>claim</i>, which carries a random number,
 * the <i>nonce</i>. The owner stores a marker by claiming the slice again, with the marker encoded
 * in the nonce. The marker is therefore fenced like a claim, and a seek erases it. From the highest
 * bit, the nonce has a zero, 24 bits of a hash of the offset, 2 bits for the kind, 7 for the
 * attempts and 30 random bits. Any commit changes the offset and so invalidates the marker, without
 * another write.
 *
 * <p>For a marker that describes a wait, the last 30 bits are: 1 bit that marks {@link
 * Kind#POSTPONED}, 4 for the time unit, the lowest 15 bits of the due time in that unit, and 10
 * random bits. So few random bits suffice because only the slice's owner writes such a marker, so
 * there is no competing claim.
 *
 * <p>The unit with the exponent <i>n</i> is 16 ms times 2<sup>n</sup>, and the due time counts such
 * units since 1970, rounded up. A reader treats a due time that is more than 512 units ahead as
 * past, so a wrong clock cannot stop a slice for much longer than the original wait.
 *
 * @param attempts the attempts that the record has used, including one that is running
 * @param dueMillis for a wait, the wall-clock time of the next call; otherwise 0
 */
public record AttemptMarker(Kind kind, int attempts, long dueMillis) {
  public static final AttemptMarker NONE = new AttemptMarker(Kind.CLEAN, 0);
  static final int MAX_ATTEMPTS = 127;

  private static final int DUE_SHIFT = 10;
  private static final int UNIT_SHIFT = 25;
  private static final int POSTPONED_SHIFT = 29;
  private static final int ATTEMPTS_SHIFT = 30;
  private static final int KIND_SHIFT = 37;
  private static final int HASH_SHIFT = 39;

  private static final long DUE_MASK = (1L << (UNIT_SHIFT - DUE_SHIFT)) - 1;
  private static final int MAX_UNIT = 15;
  private static final long SMALLEST_UNIT_MILLIS = 16;

  /**
   * The due time is stored in the smallest time unit in which the wait is at most this many units
   * long.
   */
  private static final long MAX_WAIT_UNITS = 256;

  /**
   * What the slice's owner was doing when it wrote the marker. The numeric codes are stored in
   * logs, so they must not change.
   */
  public enum Kind {
    /** The owner had no record to handle, or released the slice cleanly. */
    CLEAN(1),
    /** The owner had records to handle, any of which may have crashed it. */
    WORKING(2),
    /** The owner was calling the handler with only this record. */
    CALLING(3),
    /** The owner was in the backoff after a failed attempt. */
    BACKOFF(0),
    /** The owner was waiting at its handler's request. */
    POSTPONED(0);

    final long code;

    Kind(long code) {
      this.code = code;
    }
  }

  public AttemptMarker {
    attempts = Math.min(attempts, MAX_ATTEMPTS);
  }

  public AttemptMarker(Kind kind, int attempts) {
    this(kind, attempts, 0);
  }

  /** Whether this marker describes a backoff or a requested wait that has not ended. */
  public boolean isPendingWait(long nowMillis) {
    return isWait() && dueMillis > nowMillis;
  }

  public boolean isWait() {
    return kind == Kind.BACKOFF || kind == Kind.POSTPONED;
  }

  /**
   * Converts this marker, which the previous owner stored, to the marker that a new owner stores
   * with its claim. The result never describes a wait, because a wait leaves only 10 random bits in
   * the nonce, and competing claims need all 30.
   */
  public AttemptMarker afterClaim(boolean hasBacklog, long nowMillis) {
    if (kind != Kind.CLEAN && !isWait()) {
      return this;
    }
    return new AttemptMarker(
        hasBacklog && dueMillis <= nowMillis ? Kind.WORKING : Kind.CLEAN, attempts);
  }

  public long encode(long offset, long random, long nowMillis) {
    long rest =
        isWait()
            ? encodeWait(nowMillis) | (random & ((1L << DUE_SHIFT) - 1))
            : random & ((1L << ATTEMPTS_SHIFT) - 1);
    return (hashOf(offset) << HASH_SHIFT)
        | (kind.code << KIND_SHIFT)
        | ((long) attempts << ATTEMPTS_SHIFT)
        | rest;
  }

  /**
   * Encodes a wait's kind, time unit and due time as bits of the nonce. The due time is rounded up,
   * so that a change of the owner never shortens a wait.
   */
  private long encodeWait(long nowMillis) {
    long unit = 0;
    while (unit < MAX_UNIT && dueMillis - nowMillis > MAX_WAIT_UNITS * millisOf(unit)) {
      unit++;
    }
    long due = -Math.floorDiv(-dueMillis, millisOf(unit));
    return (kind == Kind.POSTPONED ? 1L << POSTPONED_SHIFT : 0)
        | (unit << UNIT_SHIFT)
        | ((due & DUE_MASK) << DUE_SHIFT);
  }

  /**
   * Decodes the marker in a claim's nonce. Returns {@link #NONE} if the nonce contains no marker
   * about this offset.
   */
  public static AttemptMarker decode(long nonce, long offset, long nowMillis) {
    int attempts = (int) (nonce >>> ATTEMPTS_SHIFT) & MAX_ATTEMPTS;
    for (Kind kind : Kind.values()) {
      if ((nonce >>> KIND_SHIFT) == ((hashOf(offset) << 2) | kind.code)) {
        return kind.code == 0
            ? decodeWait(nonce, attempts, nowMillis)
            : new AttemptMarker(kind, attempts);
      }
    }
    return NONE;
  }

  /**
   * Decodes the marker of a wait. A due time that is implausibly far ahead has wrapped around or
   * comes from a wrong clock, and is treated as now. Clock errors therefore cannot stop a slice for
   * much longer than the original wait.
   */
  private static AttemptMarker decodeWait(long nonce, int attempts, long nowMillis) {
    long unitMillis = millisOf((nonce >>> UNIT_SHIFT) & MAX_UNIT);
    long now = Math.floorDiv(nowMillis, unitMillis);
    long ahead = ((nonce >>> DUE_SHIFT) - now) & DUE_MASK;
    return new AttemptMarker(
        ((nonce >>> POSTPONED_SHIFT) & 1) == 1 ? Kind.POSTPONED : Kind.BACKOFF,
        attempts,
        (ahead <= 2 * MAX_WAIT_UNITS ? now + ahead : now) * unitMillis);
  }

  private static long millisOf(long unit) {
    return SMALLEST_UNIT_MILLIS << unit;
  }

  private static long hashOf(long offset) {
    return ((offset + 1) * 0x9E3779B97F4A7C15L) >>> (HASH_SHIFT + 1);
  }
}
