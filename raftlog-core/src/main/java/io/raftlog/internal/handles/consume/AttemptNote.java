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
 * @param attempts the attempts that the record has used, including one that is running
 */
record AttemptNote(Kind kind, int attempts) {
  static final AttemptNote NONE = new AttemptNote(Kind.CLEAN, 0);
  static final int MAX_ATTEMPTS = 127;

  private static final int ATTEMPTS_SHIFT = 30;
  private static final int KIND_SHIFT = 37;
  private static final int HASH_SHIFT = 39;

  /** What the owner was doing. The code is stored. */
  enum Kind {
    /** It had no record to handle, or released the slice in good order. */
    CLEAN(1),
    /** It had records to handle, any of which may have crashed it. */
    WORKING(2),
    /** It was calling the handler with this record alone. */
    CALLING(3);

    final long code;

    Kind(long code) {
      this.code = code;
    }
  }

  AttemptNote {
    attempts = Math.min(attempts, MAX_ATTEMPTS);
  }

  long encode(long offset, long random) {
    return (hashOf(offset) << HASH_SHIFT)
        | (kind.code << KIND_SHIFT)
        | ((long) attempts << ATTEMPTS_SHIFT)
        | (random & ((1L << ATTEMPTS_SHIFT) - 1));
  }

  /** Returns {@link #NONE} if the nonce has no note about this offset. */
  static AttemptNote decode(long nonce, long offset) {
    for (Kind kind : Kind.values()) {
      if ((nonce >>> KIND_SHIFT) == ((hashOf(offset) << 2) | kind.code)) {
        return new AttemptNote(kind, (int) (nonce >>> ATTEMPTS_SHIFT) & MAX_ATTEMPTS);
      }
    }
    return NONE;
  }

  private static long hashOf(long offset) {
    return ((offset + 1) * 0x9E3779B97F4A7C15L) >>> (HASH_SHIFT + 1);
  }
}
