package io.raftlog.internal.handles;

import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.StartAt;
import io.raftlog.internal.handles.subscription.RecordSource;
import io.raftlog.internal.replica.memory.ReadLease;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log's records for a subscriber, from a {@link StartAt} on. Thread-safe.
 *
 * @param staleStart null unless the subscriber expects only new records
 */
record RecordsFromStart(NodeLog log, StartAt start, @Nullable StaleStartWarning staleStart)
    implements RecordSource {
  @Override
  public CompletableFuture<Long> firstOffset() {
    if (staleStart != null) {
      staleStart.onStart();
    }
    CompletableFuture<Long> offset = log.offsets().of(start);
    if (start.kind() == StartAt.Kind.LATEST) {
      // Hold back later appends until the start offset is known. A client must ask its member for
      // the end offset, and the subscriber would miss an append that overtook this request.
      log.gate().holdUntil(offset);
    }
    return offset;
  }

  @Override
  public boolean beginsAtEarliest() {
    return start.kind() == StartAt.Kind.EARLIEST;
  }

  @Override
  public boolean isRemote() {
    return log.backend().isRemote();
  }

  @Override
  public long endOffset() {
    return log.endOffset();
  }

  @Override
  public CompletableFuture<ReadResult> read(long offset, ReadOptions options, ReadLease lease) {
    CompletableFuture<ReadResult> read = log.read(offset, options, lease);
    if (staleStart != null) {
      staleStart.onRead(read);
    }
    return read;
  }
}
