package io.raftlog.internal.handles;

import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.port.Probe;
import io.raftlog.internal.support.SliceFilter;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Reads from a log, and reports the outcome to its observers. Thread-safe. */
public final class ObservedReads {
  private ObservedReads() {}

  /**
   * Starts a read. Returns the log's own future instead of a dependent stage, so that cancelling
   * the future cancels the read.
   */
  public static CompletableFuture<ReadResult> read(
      LogPort log,
      long offset,
      ReadOptions options,
      @Nullable ReadLease lease,
      @Nullable SliceFilter filter) {
    long calledNanos = System.nanoTime();
    CompletableFuture<ReadResult> result = log.read(offset, options, lease, filter);
    Probe probe = log.probe();
    if (probe != null) {
      var unused =
          result.whenComplete(
              (found, thrown) -> {
                Throwable cause =
                    thrown instanceof CompletionException ? thrown.getCause() : thrown;
                if (found != null) {
                  probe.read(options, found.records().size(), System.nanoTime() - calledNanos);
                } else if (cause != null && !isFromCaller(cause)) {
                  probe.readFailed(cause);
                }
              });
    }
    return result;
  }

  private static boolean isFromCaller(Throwable cause) {
    return cause instanceof CancellationException || cause instanceof TimeoutException;
  }
}
