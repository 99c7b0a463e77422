package io.raftlog.internal.format.entry;

import org.jspecify.annotations.Nullable;

/**
 * What an offset commit says about a slice's waiting keys: their whole {@link KeyProgress} if they
 * are few, or else their {@link KeyChanges}.
 */
public sealed interface KeyUpdate permits KeyProgress, KeyChanges {
  /** Orders the commits that have the same offset. */
  long sequence();

  /** The offset before which all records are handled, except those of the waiting keys. */
  long ahead();

  /** Whether a commit of the given offset may carry this value. */
  boolean fitsCommitOf(long position);

  /** Returns the slice's progress after the commit, given its progress before the commit. */
  KeyProgress applyTo(@Nullable KeyProgress stored);

  int encodedBytes();

  byte[] encode();
}
