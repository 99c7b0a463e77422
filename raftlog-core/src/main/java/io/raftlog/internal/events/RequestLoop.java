package io.raftlog.internal.events;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.entry.RunKind;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.support.Futures;
import io.raftlog.internal.support.RefusedArgumentException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Runs one {@link RequestBatch} on the member that serves it. Its steps run one at a time, on
 * different threads.
 *
 * <ol>
 *   <li>Look up the ids in the key index, which covers the log up to an offset H.
 *   <li>Compare each request that is found with its stored record. If one differs, the call fails.
 *   <li>Ask the leader to append the other requests, unless one of their ids occurs with its key at
 *       or after H. The leader accepts all or none, and does not say which.
 *   <li>Wait until this member has applied what the leader had when it responded, and go to 1.
 * </ol>
 *
 * <p>Accepted requests are adjacent in the log. After an attempt, one lookup and one read therefore
 * usually confirm them all.
 *
 * <p>Only its id shows that an attempt has succeeded. So if the log has trimmed records that step 1
 * has not searched, and an attempt may be among them, the call fails instead of making another
 * attempt.
 */
final class RequestLoop {
  private final ReplicaBackend log;
  private final Indexer indexer;
  private final StoredEvents stored;
  private final EventCall<long[]> call;
  private final Attempts attempts;
  private final RequestBatch batch;

  /** The offset of each request, or {@link KeyView#NONE} while the request is undecided. */
  private final long[] offsets;

  /** No attempt of an undecided request is stored before this offset. */
  private long searchedOffset;

  RequestLoop(
      ReplicaBackend log,
      Indexer indexer,
      StoredEvents stored,
      EventCall<long[]> call,
      RequestBatch batch) {
    this.log = log;
    this.indexer = indexer;
    this.stored = stored;
    this.call = call;
    this.attempts = new Attempts(log, call);
    this.batch = batch;
    this.offsets = new long[batch.requests().size()];
    this.searchedOffset = batch.sinceOffset().orElse(0);
    Arrays.fill(offsets, KeyView.NONE);
  }

  /** Throws if a batch repeats a request, because the leader does not look for that. */
  static void checkDistinct(RequestBatch batch) {
    Set<List<String>> names = new HashSet<>();
    for (ConditionalAppend request : batch.requests()) {
      if (!names.add(List.of(request.versions().firstKey(), request.id()))) {
        throw new RefusedArgumentException("a call must not repeat a request id for one key");
      }
    }
  }

  void look() {
    if (undecided().isEmpty()) {
      call.result.complete(offsets);
    } else {
      indexer.lookUp(call, this::decide);
    }
  }

  private List<Integer> undecided() {
    List<Integer> indexes = new ArrayList<>();
    for (int i = 0; i < offsets.length; i++) {
      if (offsets[i] == KeyView.NONE) {
        indexes.add(i);
      }
    }
    return indexes;
  }

  private void decide(KeyView.Range range) {
    List<Integer> undecided = undecided();
    long[] found = undecided.stream().mapToLong(index -> find(range, index)).toArray();
    List<CompletableFuture<?>> comparisons = new ArrayList<>();
    for (int i = 0; i < found.length; i++) {
      if (found[i] != KeyView.NONE) {
        comparisons.add(compare(undecided.get(i), found[i], range.startOffset()));
      }
    }
    if (!comparisons.isEmpty()) {
      call.afterDisk(
          CompletableFuture.allOf(comparisons.toArray(CompletableFuture<?>[]::new)),
          done -> look());
      return;
    }
    checkNoAttemptTrimmed(range.startOffset());
    searchedOffset = Math.max(searchedOffset, range.endOffset());
    attempts.attempt(
        RunKind.REQUEST,
        range.endOffset(),
        RecordBodies.ofSeparate(undecided.stream().map(index -> request(index).records()).toList()),
        this::look,
        undecided.size() == 1 ? this::look : () -> indexer.lookUp(call, this::confirm));
  }

  private ConditionalAppend request(int index) {
    return batch.requests().get(index);
  }

  private long find(KeyView.Range range, int index) {
    return range.of(request(index).firstKey()).offsetOfRequest(request(index).idBytes());
  }

  /** Decides a request by the atomic append that holds its id. */
  private CompletableFuture<?> compare(int index, long offset, long startOffset) {
    ConditionalAppend request = request(index);
    CompletableFuture<List<LogRecord>> read = stored.listAt(offset, request.firstKey());
    var unused = Futures.cancelling(read, call.result);
    return read.handle(
        (list, thrown) -> {
          if (thrown != null) {
            throw failureOfRead(Futures.cause(thrown), request, offset);
          }
          if (!request.matches(list)) {
            // Another message may have taken the id after this call's record was trimmed.
            checkNoAttemptTrimmed(startOffset);
            throw new SequenceReusedException(request.id(), offset);
          }
          decided(index, offset);
          return offset;
        });
  }

  private RuntimeException failureOfRead(Throwable cause, ConditionalAppend request, long offset) {
    if (offsets.length > 1) {
      return new RefusedArgumentException("a stored request cannot be compared; send it alone");
    }
    return cause instanceof OffsetTrimmedException
        ? new AppendOutcomeUnknownException(
            "log %s: request id \"%s\" was stored at offset %s, but the record was trimmed before it could be compared; retain records for longer than callers retry"
                .formatted(log.logId(), request.id(), offset))
        : new CompletionException(cause);
  }

  private void checkNoAttemptTrimmed(long startOffset) {
    boolean mayBeStored = call.wasSent() || batch.sinceOffset().isPresent();
    if (mayBeStored && searchedOffset < startOffset) {
      throw new OffsetTrimmedException(searchedOffset, startOffset);
    }
  }

  /** Compares an attempt with the records that follow its first id. Step 1 decides what is left. */
  private void confirm(KeyView.Range range) {
    List<Integer> attempted = undecided();
    long first = find(range, attempted.get(0));
    if (first == KeyView.NONE) {
      decide(range);
    } else {
      confirmFrom(first, attempted);
    }
  }

  private void confirmFrom(long offset, List<Integer> attempted) {
    CompletableFuture<ReadResult> read =
        log.read(offset, ReadOptions.DEFAULT.withMaxRecords(attempted.size()), null, null);
    call.afterDisk(
        Futures.cancelling(read, read.thenApply(ReadResult::records).exceptionally(e -> List.of())),
        records -> {
          for (int i = 0; i < records.size(); i++) {
            LogRecord record = records.get(i);
            if (!Labels.isConditional(record)
                || !request(attempted.get(i)).matches(List.of(record))) {
              break;
            }
            decided(attempted.get(i), record.offset());
          }
          look();
        });
  }

  private void decided(int index, long offset) {
    offsets[index] = offset;
    attempts.report(request(index));
  }
}
