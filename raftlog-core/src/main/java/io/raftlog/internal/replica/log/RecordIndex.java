package io.raftlog.internal.replica.log;

import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.entry.StructuredBody;
import io.raftlog.internal.support.Slicing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives random access to the records of an entry, without iterating over its runs (the groups of
 * consecutive records from one producer). A record's <i>number</i> is its position within the
 * entry, starting at 0. Immutable.
 */
final class RecordIndex {
  private final LogEntry entry;
  private final RunCursor bodies;

  /** The byte position of each record within the entry, by record number. */
  private final int[] at;

  /** For each run, the number of its first record. */
  private final int[] runFirst;

  private final String[] runProducer;
  private final long[] runSequence;

  /** The numbers of the internal records, which are hidden from readers. */
  private final BitSet internal;

  /**
   * The hash that assigns each record to a consumer group's slice, computed on first use. Threads
   * that race compute equal arrays.
   */
  private volatile long @Nullable [] hashes;

  private RecordIndex(
      LogEntry entry,
      int[] at,
      int[] runFirst,
      String[] runProducer,
      long[] runSequence,
      BitSet internal) {
    this.internal = internal;
    this.entry = entry;
    this.bodies = entry.runs();
    this.at = at;
    this.runFirst = runFirst;
    this.runProducer = runProducer;
    this.runSequence = runSequence;
  }

  static RecordIndex of(LogEntry entry) {
    int count = entry.header().recordCount();
    int[] at = new int[Math.min(count, entry.length() / EntryLayout.RECORD_HEADER_BYTES)];
    int[] runFirst = new int[4];
    String[] runProducer = new String[4];
    long[] runSequence = new long[4];
    BitSet internal = new BitSet(0);
    int runs = 0;
    int records = 0;
    for (RunCursor run = entry.runs(); run.nextRun(); ) {
      LogEntry.checkStorable(run);
      if (run.count() == 0) {
        // Skip a run without records. It would have the same first record number as the next run,
        // which would break the binary search.
        continue;
      }
      if (runs == runFirst.length) {
        runFirst = Arrays.copyOf(runFirst, runs * 2);
        runProducer = Arrays.copyOf(runProducer, runs * 2);
        runSequence = Arrays.copyOf(runSequence, runs * 2);
      }
      runFirst[runs] = records;
      runProducer[runs] = run.producer().toString();
      runSequence[runs] = run.isControl() ? LogRecord.NO_SEQUENCE : run.firstSequence();
      int next = run.recordsFrom();
      for (int i = 0; i < run.count(); i++) {
        if (records == at.length) {
          throw new MalformedEntryException("more records than the header says: " + count);
        }
        at[records++] = next;
        next = run.after(next);
      }
      if (next != run.runEnd()) {
        throw new MalformedEntryException("a run's records end before the run does");
      }
      if (run.producer().isInternal()) {
        internal.set(runFirst[runs], records);
      }
      runs++;
    }
    if (records != count) {
      throw new MalformedEntryException("%s records, the header says %s".formatted(records, count));
    }
    return new RecordIndex(
        entry, at, Arrays.copyOf(runFirst, runs), runProducer, runSequence, internal);
  }

  /** Size in the log of the record with this number, in bytes, including its header. */
  int length(int number) {
    return EntryLayout.RECORD_HEADER_BYTES + entry.bytes().getInt(at[number]);
  }

  /**
   * Returns the number of the first non-internal record at or after {@code number}, or the entry's
   * record count if there is none.
   */
  int firstVisible(int number) {
    return internal.nextClearBit(number);
  }

  /**
   * Returns the {@linkplain Slicing#hashOf hash} of each record. All consumers of the entry share
   * the array.
   */
  long[] hashes() {
    long[] known = hashes;
    if (known == null) {
      known = new long[at.length];
      Arrays.setAll(
          known,
          number -> Slicing.hashOf(bodies.key(at[number]), entry.header().firstOffset() + number));
      hashes = known;
    }
    return known;
  }

  /** Returns all records of the atomic append that holds the record with this number. */
  List<LogRecord> list(int number) {
    int next = number;
    while (next > 0 && bodies.continuesList(at[next])) {
      next--;
    }
    List<LogRecord> list = new ArrayList<>();
    do {
      list.add(record(next++));
    } while (next < at.length && bodies.continuesList(at[next]));
    return list;
  }

  /** The record with this number within the entry. */
  LogRecord record(int number) {
    int found = Arrays.binarySearch(runFirst, number);
    int run = found >= 0 ? found : -found - 2;
    ByteBuffer body = bodies.body(at[number]);
    StructuredBody parts =
        bodies.isStructured(at[number])
            ? StructuredBody.decode(body)
            : new StructuredBody(null, List.of(), body);
    return new LogRecord(
        entry.header().firstOffset() + number,
        entry.header().timestamp(),
        runProducer[run],
        runSequence[run] == LogRecord.NO_SEQUENCE
            ? LogRecord.NO_SEQUENCE
            : runSequence[run] + number - runFirst[run],
        parts.key(),
        parts.headers(),
        parts.payload());
  }
}
