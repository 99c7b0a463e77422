package io.raftlog.internal.replica.append;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLogException;
import io.raftlog.SequenceTrimmedException;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.tables.Check;
import io.raftlog.internal.replica.tables.ForgottenRecords;
import io.raftlog.internal.support.Futures;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares an append with the stored records, if its sequence numbers are in use and the producer
 * table has forgotten their checksums. Owned by the loop thread; the reads run on reader threads.
 *
 * <p>Each producer has one {@link SequenceSearch} at a time. The search outlives its append, so
 * that the next append continues from the same place, and so does a retry after a timeout.
 */
public final class StoredRetries {
  /**
   * The heap for idle searches: 4 MiB. It holds the searches of more than 10,000 producers whose
   * records alternate in the log, or of 1,200 producers that append long lists.
   */
  private static final int MAX_IDLE_BYTES = 4 << 20;

  /** The applied entries of the replica. */
  public interface Entries {
    long startOffset();

    long endOffset();

    /** Runs a task on a reader thread. Its argument returns the entry that holds an offset. */
    CompletableFuture<?> scan(Consumer<LongFunction<LogEntry>> task);
  }

  private final Supplier<Entries> entries;
  private final Executor loop;

  /** The searches that are not reading, the least recently used first. */
  private final Map<ProducerId, SequenceSearch> idle = new LinkedHashMap<>();

  private long idleBytes;

  private final Map<ProducerId, SequenceSearch> reading = new HashMap<>();

  public StoredRetries(Supplier<Entries> entries, Executor loop) {
    this.entries = entries;
    this.loop = loop;
  }

  /**
   * Compares as many of an append's records as have been found, and reads on if some are left.
   *
   * @param afterRead runs on the loop thread when the read has ended, to call this method again
   * @return false if the comparison waits for a read; true if the append has its final check or its
   *     failure
   */
  boolean tryCompare(PendingAppend.Records append, Runnable afterRead) {
    while (append.uncompared != null && append.comparisonFailure == null) {
      if (reading.containsKey(append.producer)) {
        return false;
      }
      ForgottenRecords left = append.uncompared;
      SequenceSearch search = searchFor(append.producer, left);
      search.startAt(entries.get().startOffset());
      if (search.hasFound(left.fromSequence())) {
        compare(append, left, search);
      } else if (search.isOver()) {
        append.comparisonFailure =
            new SequenceTrimmedException(
                append.producer.toString(), append.firstSequence, left.nextSequence());
      } else if (search.endOffset() > entries.get().endOffset()) {
        append.comparisonFailure = notCompared(append, "this node is catching up");
      } else {
        read(append, search, afterRead);
      }
    }
    return true;
  }

  private SequenceSearch searchFor(ProducerId producer, ForgottenRecords left) {
    SequenceSearch last = takeIdle(producer);
    SequenceSearch search =
        last == null
            ? new SequenceSearch(producer, left.fromSequence(), left.before(), left.after())
            : last.continuedFor(left.fromSequence(), left.before(), left.after());
    keep(producer, search);
    return search;
  }

  private void keep(ProducerId producer, SequenceSearch search) {
    idle.put(producer, search);
    idleBytes += search.heapBytes();
    while (idleBytes > MAX_IDLE_BYTES) {
      takeIdle(idle.keySet().iterator().next());
    }
  }

  private @Nullable SequenceSearch takeIdle(ProducerId producer) {
    SequenceSearch search = idle.remove(producer);
    idleBytes -= search == null ? 0 : search.heapBytes();
    return search;
  }

  private static void compare(
      PendingAppend.Records append, ForgottenRecords left, SequenceSearch search) {
    long sequence = left.fromSequence();
    if (sequence == append.firstSequence) {
      append.check =
          new Check(Check.Kind.DUPLICATE, 0, search.offsetOf(sequence), search.timestamp());
    }
    for (; sequence < left.toSequence() && search.hasFound(sequence); sequence++) {
      if (search.crcOf(sequence) != append.payloadCrcs[(int) (sequence - append.firstSequence)]) {
        append.check = new Check(Check.Kind.REUSED, sequence, search.offsetOf(sequence), 0);
        append.uncompared = null;
        return;
      }
    }
    append.uncompared = sequence == left.toSequence() ? null : left.from(sequence);
  }

  private void read(PendingAppend.Records append, SequenceSearch search, Runnable afterRead) {
    takeIdle(append.producer);
    reading.put(append.producer, search);
    var unused =
        entries
            .get()
            .scan(search::step)
            .whenComplete(
                (done, thrown) ->
                    loop.execute(
                        () -> {
                          onRead(append, thrown);
                          afterRead.run();
                        }));
  }

  private void onRead(PendingAppend.Records append, @Nullable Throwable thrown) {
    keep(append.producer, Objects.requireNonNull(reading.remove(append.producer)));
    // After a trim, the search continues from the new start offset.
    if (thrown != null && !(Futures.cause(thrown) instanceof OffsetTrimmedException)) {
      append.comparisonFailure = notCompared(append, AppendFailures.reason(Futures.cause(thrown)));
    }
  }

  /** Creates the exception for an append whose comparison could not be finished. */
  static RaftLogException notCompared(PendingAppend.Records append, String reason) {
    return new AppendOutcomeUnknownException(
        "%s is already in use, and could not be compared with the stored record: %s. Retry the same sequence"
            .formatted(append, reason));
  }
}
