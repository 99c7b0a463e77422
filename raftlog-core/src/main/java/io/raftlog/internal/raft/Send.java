package io.raftlog.internal.raft;

import io.raftlog.internal.format.message.Envelope;

/**
 * A message to send immediately; for an append request, also which entries to attach.
 *
 * @param envelope the message; an append request's entries are still missing
 * @param entries which entries to attach
 * @param behindEntries whether the message must not overtake entries in flight to the receiver:
 *     otherwise the receiver would reject it, and the entries would be sent again
 */
public record Send(Envelope envelope, Entries entries, boolean behindEntries) {
  /**
   * Which entries to attach.
   *
   * @param fromIndex the first entry
   * @param toIndex the last entry; below fromIndex for none
   * @param maxBytes the maximum bytes of entries to attach; the first entry is attached even if it
   *     is larger. 0 means that the whole range is attached, because its size has already been
   *     checked
   */
  public record Entries(long fromIndex, long toIndex, int maxBytes) {
    private static final Entries NONE = new Entries(1, 0, 0);

    /** Whether there are entries to attach. */
    public boolean exist() {
      return toIndex >= fromIndex;
    }
  }

  static Send of(Envelope envelope) {
    return new Send(envelope, Entries.NONE, false);
  }
}
