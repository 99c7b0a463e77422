package io.raftlog.internal.handles.consume;

/**
 * What an owner tells the next owner about the record at a slice's committed offset.
 *
 * <p>The note is stored in the nonce of a claim, which every version treats as a random number. So
 * it is fenced like a claim, a seek erases it, and it needs no feature level. From the highest bit,
 * the nonce has a zero, 24 bits of a hash of the offset, 2 bits for the kind, 7 for the attempts
 * and 30 random bits. Any commit changes the offset and so invalidates the note, without another
 * write.
 *
 * <p>In the note of a wait, the last 30 bits are 1 bit that marks {@link Kind#POSTPONED}, 4 for the
 * unit of time, the lowest 15 bits of the due time in that unit, and 10 random bits. That little
 * randomness is enough, because only a slice's owner writes such a note, so no claim competes.
 *
 * @param attempts the attempts that the record has used, including one that is running
 * @param dueMillis for a wait, the wall-clock time of the next call; otherwise 0
 */
record AttemptNote(Kind kind, int attempts, long dueMillis) {
  static final AttemptNote NONE = new AttemptNote(Kind.CLEAN, 0);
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

  /** The unit is the smallest in which the wait has at most this length. */
  private static final long MAX_WAIT_UNITS = 256;

  /** What the owner was doing. The code is stored. */
  enum Kind {
    /** It had no record to handle, or released the slice in good order. */
    CLEAN(1),
    /** It had records to handle, any of which may have crashed it. */
    WORKING(2),
    /** It was calling the handler with this record alone. */
    CALLING(3),
    /** It was waiting for the backoff after a failed attempt. Builds before level 13 ignore it. */
    BACKOFF(0),
    /** It was waiting as its handler had requested. Builds before level 13 ignore it. */
    POSTPONED(0);

    final long code;

    Kind(long code) {
      this.code = code;
    }
  }

  AttemptNote {
    attempts = Math.min(attempts, MAX_ATTEMPTS);
  }

  AttemptNote(Kind kind, int attempts) {
    this(kind, attempts, 0);
  }

  boolean isWait() {
    return kind == Kind.BACKOFF || kind == Kind.POSTPONED;
  }

  /** Returns the note for a new owner's claim. It is never a wait, since claims compete. */
  AttemptNote afterClaim(boolean hasBacklog, long nowMillis) {
    if (kind != Kind.CLEAN && !isWait()) {
      return this;
    }
    return new AttemptNote(
        hasBacklog && dueMillis <= nowMillis ? Kind.WORKING : Kind.CLEAN, attempts);
  }

  long encode(long offset, long random, long nowMillis) {
    long rest =
        isWait()
            ? encodeWait(nowMillis) | (random & ((1L << DUE_SHIFT) - 1))
            : random & ((1L << ATTEMPTS_SHIFT) - 1);
    return (hashOf(offset) << HASH_SHIFT)
        | (kind.code << KIND_SHIFT)
        | ((long) attempts << ATTEMPTS_SHIFT)
        | rest;
  }

  /** Rounds the due time up, so that a handover never shortens a wait. */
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

  /** Returns {@link #NONE} if the nonce has no note about this offset. */
  static AttemptNote decode(long nonce, long offset, long nowMillis) {
    int attempts = (int) (nonce >>> ATTEMPTS_SHIFT) & MAX_ATTEMPTS;
    for (Kind kind : Kind.values()) {
      if ((nonce >>> KIND_SHIFT) == ((hashOf(offset) << 2) | kind.code)) {
        return kind.code == 0
            ? decodeWait(nonce, attempts, nowMillis)
            : new AttemptNote(kind, attempts);
      }
    }
    return NONE;
  }

  /**
   * A due time that is implausibly far ahead has passed, or comes from a wrong clock. So no clock
   * can stop a slice for much longer than the original wait.
   */
  private static AttemptNote decodeWait(long nonce, int attempts, long nowMillis) {
    long unitMillis = millisOf((nonce >>> UNIT_SHIFT) & MAX_UNIT);
    long now = Math.floorDiv(nowMillis, unitMillis);
    long ahead = ((nonce >>> DUE_SHIFT) - now) & DUE_MASK;
    return new AttemptNote(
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
