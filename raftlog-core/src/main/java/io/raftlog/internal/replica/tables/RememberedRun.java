package io.raftlog.internal.replica.tables;

/**
 * The offsets and checksums of consecutive records of a producer.
 *
 * @param crcs one CRC32C per record
 */
// The array component is safe: instances are never compared, and the array, which copies of the
// table share, is never changed.
@SuppressWarnings("ArrayRecordComponent")
record RememberedRun(long firstSequence, long firstOffset, long timestamp, int[] crcs) {
  long lastSequence() {
    return firstSequence + crcs.length - 1;
  }

  long lastOffset() {
    return firstOffset + crcs.length - 1;
  }

  RememberedRun lastRecordOnly() {
    int last = crcs.length - 1;
    return new RememberedRun(
        firstSequence + last, firstOffset + last, timestamp, new int[] {crcs[last]});
  }
}
