package io.raftlog.internal.backup;

import java.nio.ByteBuffer;

/**
 * The header of an exported log, which precedes its entries.
 *
 * @param commitIndex the last entry that is known to be committed
 * @param lastIndex the file's last entry
 * @param checkpoint encoded, at any index up to the last; empty for none
 */
record BackupHeader(String logId, long commitIndex, long lastIndex, ByteBuffer checkpoint) {}
