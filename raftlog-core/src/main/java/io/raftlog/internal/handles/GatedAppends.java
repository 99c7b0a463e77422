package io.raftlog.internal.handles;

import io.raftlog.AccessRefusedException;
import io.raftlog.AppendResult;
import io.raftlog.NoLeaderException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.append.AppendCaller;
import io.raftlog.internal.support.AppendGate;
import io.raftlog.internal.support.HeldBytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends an instance's records to a log through the log's {@link AppendGate}, which holds them back
 * while a consumer group is being created. Thread-safe.
 */
record GatedAppends(LogBackend log, AppendGate gate) {
  /** See {@link LogBackend#append(ProducerId, long, RecordBodies)}. */
  CompletableFuture<AppendResult> append(ProducerId producer, long sequence, RecordBodies records) {
    if (gate.isOpen()) {
      return log.append(producer, sequence, records);
    }
    RecordBodies copy = records.copy();
    return pass(
        HeldBytes.APPEND.of(EntryDraft.bytesFor(producer, copy)),
        () -> log.append(producer, sequence, copy));
  }

  /**
   * Makes an append when the gate allows it, and reports its failure unless the log has received
   * it.
   */
  <T> CompletableFuture<T> pass(long bytes, Supplier<CompletableFuture<T>> append) {
    AtomicBoolean isSent = new AtomicBoolean();
    CompletableFuture<T> result =
        gate.pass(
            bytes,
            () -> {
              CompletableFuture<T> sent = append.get();
              isSent.set(true);
              return sent;
            });
    var unused =
        result.whenComplete(
            (appended, thrown) -> {
              if (thrown != null && !isSent.get() && !result.isCancelled()) {
                log.reportFailedAppend(thrown);
              }
            });
    return result;
  }

  /** See {@link LogBackend#tryAppend}. */
  @Nullable RaftLogException tryAppend(
      ProducerId producer,
      long registration,
      long sequence,
      RecordBodies records,
      AppendCaller caller) {
    if (gate.isOpen()) {
      return log.tryAppend(producer, registration, sequence, records, caller);
    }
    RecordBodies copy = records.copy();
    RaftLogException rejection =
        gate.tryQueue(
            HeldBytes.APPEND.of(EntryDraft.bytesFor(producer, copy)),
            new AppendGate.Call() {
              /** The log's last rejection, which the log has already reported. */
              private volatile @Nullable RaftLogException reported;

              @Override
              public @Nullable Throwable trySend(Executor afterwards) {
                reported = log.tryAppend(producer, registration, sequence, copy, caller);
                return reported;
              }

              /**
               * Fails the queued append. A rejected token, or a cause that is not a {@link
               * RaftLogException}, is replaced by an exception that makes the producer retry.
               */
              @Override
              public void fail(Throwable cause) {
                if (!cause.equals(reported)) {
                  log.reportFailedAppend(cause);
                }
                caller.failed(
                    cause instanceof RaftLogException known
                            && !(cause instanceof AccessRefusedException)
                        ? known
                        : new NoLeaderException(cause.toString()),
                    () -> copy);
              }
            });
    if (rejection != null) {
      log.reportFailedAppend(rejection);
    }
    return rejection;
  }
}
