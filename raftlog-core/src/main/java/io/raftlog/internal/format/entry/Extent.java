package io.raftlog.internal.format.entry;

import org.jspecify.annotations.Nullable;

/**
 * What the Raft algorithm knows of an entry.
 *
 * @param index the entry's index
 * @param term the term in which a leader made it
 * @param bytes the whole entry's length; of a compressed entry, that of its plain form
 * @param membership the membership in a membership entry, else null
 */
public record Extent(long index, long term, int bytes, @Nullable Membership membership) {
  /**
   * The extent of an entry.
   *
   * @param header the entry's checked header
   * @param entry holds the entry from its position on; the position is not changed
   * @return the extent
   * @throws MalformedEntryException when a membership, or a length in a compressed entry, is
   *     malformed
   */
  public static Extent of(EntryHeader header, java.nio.ByteBuffer entry) {
    Membership membership =
        header.kind() == EntryKind.MEMBERSHIP
            ? Membership.decode(
                entry.slice(
                    entry.position() + EntryLayout.HEADER_BYTES,
                    header.length() - EntryLayout.HEADER_BYTES))
            : null;
    int bytes =
        EntryLayout.isCompressed(entry)
            ? CompressedEntry.inflatedLength(header, entry.slice())
            : header.length();
    return new Extent(header.index(), header.term(), bytes, membership);
  }
}
