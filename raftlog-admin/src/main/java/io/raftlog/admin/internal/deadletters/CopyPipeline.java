package io.raftlog.admin.internal.deadletters;

import io.raftlog.AppendResult;
import io.raftlog.Failure;
import io.raftlog.SequenceTrimmedException;
import io.raftlog.admin.internal.node.AdminCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Appends a replay's copies in order, several for each disk sync, and counts the results. Owned by
 * a request's thread.
 */
final class CopyPipeline {
  /** Leaves nearly all of the log's capacity to the application. */
  private static final long MAX_IN_FLIGHT_BYTES = 128 << 10;

  private final AdminCall request;
  private final List<CompletableFuture<AppendResult>> inFlight = new ArrayList<>();
  private long inFlightBytes;
  private long count;
  private long duplicates;

  CopyPipeline(AdminCall request) {
    this.request = request;
  }

  /** Starts the append of the window's next sequence number. */
  void append(long bytes, Supplier<CompletableFuture<AppendResult>> append) throws IOException {
    CompletableFuture<AppendResult> copy = append.get();
    if (copy.isCompletedExceptionally()) {
      // The earlier copies may have used up the capacity.
      appendAlone(append);
      return;
    }
    inFlight.add(copy);
    inFlightBytes += bytes;
    if (inFlightBytes >= MAX_IN_FLIGHT_BYTES) {
      awaitAll();
    }
  }

  /** Appends a copy while no other is in flight, which keeps the order across producer ids. */
  void appendAlone(Supplier<CompletableFuture<AppendResult>> append) throws IOException {
    awaitAll();
    inFlight.add(append.get());
    awaitAll();
  }

  void awaitAll() throws IOException {
    for (CompletableFuture<AppendResult> copy : inFlight) {
      if (request.awaitChange(isDuplicate(copy))) {
        duplicates++;
      }
      count++;
    }
    inFlight.clear();
    inFlightBytes = 0;
  }

  /** A sequence number stands for one dead letter, so a trimmed record was that letter's copy. */
  private static CompletableFuture<Boolean> isDuplicate(CompletableFuture<AppendResult> copy) {
    return copy.thenApply(result -> result.outcome() == AppendResult.Outcome.DUPLICATE)
        .exceptionallyCompose(
            thrown ->
                Failure.of(thrown).cause() instanceof SequenceTrimmedException
                    ? CompletableFuture.completedFuture(true)
                    : CompletableFuture.failedFuture(thrown));
  }

  long count() {
    return count;
  }

  long duplicates() {
    return duplicates;
  }
}
