package io.raftlog.spi;

import java.util.OptionalLong;

/**
 * The disk space and memory that a log uses on one node.
 *
 * @param retainedBytes the stored size of the committed entries that are not trimmed, without the
 *     storage's overhead. Empty while the log has entries that an older raftlog version wrote and
 *     that this node has not measured yet
 * @param tailCacheBytes the size of the newest entries, which are kept in memory
 * @param readCacheBytes the size of the older entries that are kept in memory after a read
 * @param inFlightAppends the number of appends on this node that have not completed
 * @param inFlightBytes the total size of those appends
 */
public record LogUsage(
    OptionalLong retainedBytes,
    long tailCacheBytes,
    long readCacheBytes,
    int inFlightAppends,
    long inFlightBytes) {}
