package io.raftlog.internal.format.entry;

import org.jspecify.annotations.Nullable;

/**
 * The metadata that the Raft algorithm keeps for an entry.
 *
 * @param index the entry's index
 * @param term the term in which a leader created the entry
 * @param bytes the entry's uncompressed length, including its header
 * @param membership the membership in a membership entry, else null
 */
public record Extent(long index, long term, int bytes, @Nullable Membership membership) {
  /**
   * The extent of an entry.
   *
   * @param header the entry's checked header
   * @param entry holds the entry from its position on; the position is not changed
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
            ? CompressedEntry.uncompressedLength(header, entry.slice())
            : header.length();
    return new Extent(header.index(), header.term(), bytes, membership);
  }
}
