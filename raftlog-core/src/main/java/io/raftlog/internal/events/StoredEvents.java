package io.raftlog.internal.events;

import io.raftlog.BackpressureException;
import io.raftlog.LogRecord;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.read.LogReader;
import io.raftlog.internal.support.Futures;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records that the key index has named, and checks that they have the expected key.
 * Thread-safe.
 */
record StoredEvents(LogReader reader, Indexer indexer, String label) {
  /** Reads the first of the records at some offsets; see {@link LogReader#pick}. */
  CompletableFuture<List<LogRecord>> firstAt(
      long[] offsets, ByteBuffer key, @Nullable ReadLease lease) {
    return Futures.mapRead(
        reader.pick(offsets, lease),
        records -> {
          records.forEach(record -> checkKey(record, key));
          return records;
        });
  }

  /** Reads all the records at some offsets. */
  CompletableFuture<List<LogRecord>> allAt(long[] offsets, ByteBuffer key) {
    return Futures.composeReads(
        firstAt(offsets, key, null),
        first ->
            first.size() == offsets.length
                ? CompletableFuture.completedFuture(first)
                : Futures.mapRead(
                    allAt(Arrays.copyOfRange(offsets, first.size(), offsets.length), key),
                    rest -> joined(first, rest)));
  }

  private static List<LogRecord> joined(List<LogRecord> first, List<LogRecord> rest) {
    List<LogRecord> all = new ArrayList<>(first);
    all.addAll(rest);
    return all;
  }

  /** Reads all records of the atomic append that holds an offset. */
  CompletableFuture<List<LogRecord>> listAt(long offset, ByteBuffer key) {
    return Futures.mapRead(
        reader.listAt(offset),
        list -> {
          checkKey(list.get((int) (offset - list.get(0).offset())), key);
          return list;
        });
  }

  private void checkKey(LogRecord record, ByteBuffer key) {
    if (!key.equals(record.key())) {
      indexer.onWrongRow(record.offset());
      throw new BackpressureException(
          "%s is rebuilding its key index, which had a wrong row; retry later".formatted(label));
    }
  }
}
