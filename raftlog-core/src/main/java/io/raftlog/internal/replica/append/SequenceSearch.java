package io.raftlog.internal.replica.append;

import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.tables.ForgottenRecords.Place;
import java.util.Arrays;
import java.util.function.LongFunction;

/**
 * Finds a producer's record by its sequence number, between two records whose offsets are known.
 * Owned by the loop thread, and by a reader thread during {@link #step}.
 *
 * <p>A producer's sequence numbers grow with the offset, so this is a binary search, in which each
 * <i>probe</i> scans forward to the producer's next record. Most retries are recent, so the probes
 * begin near the upper end, and double their distance from it. Once the preceding record is known,
 * the search only scans forward, which keeps the replay of a whole file linear.
 */
final class SequenceSearch {
  /** How many records are kept from the wanted record on, for the producer's next retries. */
  private static final int MAX_FOUND_RECORDS = 256;

  /** The size of the entries after which a step ends, so that other reads get the thread. */
  private static final int STEP_BYTES = 4 << 20;

  private static final int FIRST_STRIDE = 1_024;

  /** The approximate heap of a search that has found nothing, including its entry in a map. */
  private static final int OBJECT_BYTES = 300;

  private final ProducerId producer;
  private final long sequence;
  private final Place before;
  private final Place after;

  // The wanted record's offset is at least low, and below high.
  private long low;
  private long high;

  // The current probe has found no record of the producer from probe to cursor, exclusive.
  private long probe;
  private long cursor;
  private long stride = FIRST_STRIDE;

  /** The producer's last sequence number in the entry that was examined last, or -1. */
  private long lastSeen;

  // The wanted record and its successors in the same entry.
  private long[] offsets = new long[0];
  private int[] crcs = new int[0];
  private int foundRecords;
  private long timestamp;

  SequenceSearch(ProducerId producer, long sequence, Place before, Place after) {
    this.producer = producer;
    this.sequence = sequence;
    this.before = before;
    this.after = after;
    this.low = before.offset() + (sequence - before.sequence());
    this.high = after.offset() - (after.sequence() - sequence) + 1;
    beginProbe(before.sequence() + 1 == sequence);
  }

  /**
   * Returns this search if it seeks or has found the given record. Otherwise returns a new search,
   * which uses what this search has found.
   */
  SequenceSearch continuedFor(long wanted, Place first, Place last) {
    // An id that was evicted and used again has the same sequence numbers at other offsets.
    boolean isSameWriter =
        foundRecords > 0
            ? offsets[0] > first.offset() && offsets[0] < last.offset()
            : before.offset() >= first.offset() && before.offset() < last.offset();
    if (isSameWriter && (wanted == sequence || hasFound(wanted))) {
      return this;
    }
    boolean isEarlier = isSameWriter && foundRecords > 0 && sequence < wanted;
    Place lastFound =
        isEarlier ? new Place(sequence + foundRecords - 1, offsets[foundRecords - 1]) : first;
    return new SequenceSearch(producer, wanted, lastFound, last);
  }

  /** Whether the record was found, or is known to have been trimmed. */
  boolean isOver() {
    return foundRecords > 0 || low >= high;
  }

  /** The offset below which all further reads of this search lie. */
  long endOffset() {
    return high;
  }

  boolean hasFound(long wanted) {
    return wanted >= sequence && wanted < sequence + foundRecords;
  }

  long offsetOf(long found) {
    return offsets[(int) (found - sequence)];
  }

  int crcOf(long found) {
    return crcs[(int) (found - sequence)];
  }

  long timestamp() {
    return timestamp;
  }

  /** The approximate heap that this search needs. Only {@link #step} changes it. */
  int heapBytes() {
    return OBJECT_BYTES + foundRecords * (Long.BYTES + Integer.BYTES);
  }

  /** Excludes the offsets that were trimmed. */
  void startAt(long startOffset) {
    low = Math.max(low, startOffset);
    probe = Math.max(probe, low);
    cursor = Math.max(cursor, low);
  }

  /**
   * Continues the search for a limited time. Can be called again after a read has failed.
   *
   * @param entries returns the entry that holds an offset, and may block
   */
  void step(LongFunction<LogEntry> entries) {
    for (long bytes = 0; bytes < STEP_BYTES && !isOver(); ) {
      if (cursor >= high) {
        high = probe;
        beginProbe(false);
      } else {
        LogEntry entry = entries.apply(cursor);
        examine(entry);
        bytes += entry.length();
      }
    }
  }

  private void beginProbe(boolean followsKnownRecord) {
    probe = followsKnownRecord ? low : Math.max(low + (high - low) / 2, high - stride);
    cursor = probe;
    stride = Math.min(2 * stride, Math.max(FIRST_STRIDE, high));
  }

  private void examine(LogEntry entry) {
    lastSeen = -1;
    long firstOffset = entry.header().firstOffset();
    entry.forEachRunOf(producer, (run, number) -> examine(run, firstOffset + number));
    if (foundRecords > 0) {
      timestamp = entry.header().timestamp();
    } else if (lastSeen < 0) {
      cursor = entry.header().endOffset();
    } else if (lastSeen < sequence) {
      low = entry.header().endOffset();
      beginProbe(lastSeen + 1 == sequence);
    } else {
      high = probe;
      beginProbe(false);
    }
  }

  private void examine(RunCursor run, long offset) {
    if (offset + run.count() > before.offset() && offset <= after.offset()) {
      lastSeen = run.firstSequence() + run.count() - 1;
      keepFound(run, offset);
    }
  }

  private void keepFound(RunCursor run, long firstOffset) {
    long at = sequence + foundRecords - run.firstSequence();
    if (at < 0 || at >= run.count() || foundRecords == MAX_FOUND_RECORDS) {
      return;
    }
    int[] stored = run.crcs();
    int length = Math.min(MAX_FOUND_RECORDS, foundRecords + stored.length - (int) at);
    offsets = Arrays.copyOf(offsets, length);
    crcs = Arrays.copyOf(crcs, length);
    for (int i = (int) at; foundRecords < length; i++) {
      offsets[foundRecords] = firstOffset + i;
      crcs[foundRecords++] = stored[i];
    }
  }
}
