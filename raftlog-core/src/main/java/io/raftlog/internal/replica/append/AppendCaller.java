package io.raftlog.internal.replica.append;

import io.raftlog.AccessRefusedException;
import io.raftlog.AppendResult;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.shared.writes.StoredFuture;
import java.util.function.Supplier;

/** Receives the outcome of one append of records, on the callback executor. */
public interface AppendCaller {
  /**
   * Announces {@link #succeeded} before that call is queued for the callback executor, which may be
   * blocked. Called on one of raftlog's threads, so it must not block.
   */
  default void stored() {}

  void succeeded(AppendResult result);

  /**
   * Reports a failed append. Any thread may call {@code records} to copy its records out of their
   * batch.
   */
  void failed(RaftLogException cause, Supplier<RecordBodies> records);

  /** Called instead of {@link #failed} when a member denies a client's append. */
  default void denied(AccessRefusedException cause, Supplier<RecordBodies> records) {
    failed(
        new NodeClosedException(
            NodeClosedException.Reason.HANDLE_CLOSED, String.valueOf(cause.getMessage())),
        records);
  }

  /**
   * Whether the append's sequence numbers have certainly never been sent. Asked by the thread that
   * hands the append to the log.
   */
  default boolean isFirstAttempt() {
    return false;
  }

  /** A caller that completes a future. */
  static AppendCaller completing(StoredFuture<AppendResult> future) {
    return new AppendCaller() {
      @Override
      public void stored() {
        future.markStored();
      }

      @Override
      public void succeeded(AppendResult result) {
        future.complete(result);
      }

      @Override
      public void failed(RaftLogException cause, Supplier<RecordBodies> records) {
        future.completeExceptionally(cause);
      }
    };
  }
}
