package io.raftlog.internal.replica.log;

/**
 * The records that readers may see. Published by the loop thread, read by any thread.
 *
 * @param startOffset the first offset that is retained
 * @param endOffset the end of the committed and applied records, exclusive
 * @param timeSteps the offsets at which timestamps decrease
 */
public record CommittedRange(long startOffset, long endOffset, TimeSteps timeSteps) {}
