package io.raftlog.internal.backup;

import io.raftlog.internal.support.TaskTimer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Lets an export wait for a log's replica, for as long as that replica is running. */
public record ExportWaits(String logId, TaskTimer timer, BooleanSupplier isRunning) {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  public <T> T await(CompletableFuture<T> answer) throws IOException {
    while (isRunning.getAsBoolean()) {
      try {
        return timer.await(answer, POLL_NANOS);
      } catch (TimeoutException e) {
        // Poll again, since a replica that has stopped never completes the future.
      } catch (ExecutionException e) {
        Throwable cause = Objects.requireNonNull(e.getCause());
        throw LogExport.failure(
            logId,
            "%s; retry later, or export on another node".formatted(cause.getMessage()),
            cause);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the export of log %s was interrupted".formatted(logId));
      }
    }
    throw LogExport.failure(
        logId, "it has stopped on this node; close the node, and use exportStopped", null);
  }
}
