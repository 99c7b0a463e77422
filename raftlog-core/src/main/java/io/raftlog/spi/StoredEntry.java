package io.raftlog.spi;

import java.nio.ByteBuffer;

/**
 * One entry for a {@link LogStorage}: its bytes, and the values that a storage needs to find it.
 * The bytes have raftlog's own format and a checksum; a storage need not read them. The indexes and
 * offsets that a storage sees never have gaps. If a node never received some entries because they
 * were already trimmed, raftlog shifts the later indexes and offsets down, so they can be lower
 * than those in the log.
 *
 * @param index the entry's index, from 1
 * @param term the term of the leader that created the entry; never decreases along the log
 * @param firstOffset the offset of the entry's first record; for an entry without records, the
 *     offset of the next record. It is 0 for the first entry. For each later entry, it is the
 *     previous entry's first offset plus that entry's record count. So several entries may have the
 *     same offset, and after a truncation new entries may reuse offsets
 * @param recordCount how many records the entry holds; 0 for a control entry, and for an entry that
 *     only registers producers or commits the offsets of subscriptions
 * @param bytes the whole entry, header included, at most 16 MiB
 */
public record StoredEntry(
    long index, long term, long firstOffset, int recordCount, ByteBuffer bytes) {}
