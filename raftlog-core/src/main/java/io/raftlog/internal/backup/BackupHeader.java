package io.raftlog.internal.backup;

import java.nio.ByteBuffer;

/**
 * The header of an exported log, which precedes its entries.
 *
 * @param commitIndex the index of the last entry that is known to be committed
 * @param lastIndex the index of the file's last entry
 * @param checkpoint the log's saved metadata, such as producer sequence numbers and committed
 *     offsets, at any index up to {@code lastIndex}, or an empty buffer if there is none
 */
record BackupHeader(String logId, long commitIndex, long lastIndex, ByteBuffer checkpoint) {}
