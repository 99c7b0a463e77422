package io.raftlog.internal.handles;

import io.raftlog.AppendResult;
import io.raftlog.NoLeaderException;
import io.raftlog.RaftLogException;
import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.append.AppendCaller;
import io.raftlog.internal.replica.port.Probe;
import io.raftlog.internal.support.AppendGate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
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
    AtomicBoolean isSent = new AtomicBoolean();
    CompletableFuture<AppendResult> result =
        gate.pass(
            EntryDraft.bytesFor(producer, copy),
            () -> {
              isSent.set(true);
              return log.append(producer, sequence, copy);
            });
    var unused =
        result.whenComplete(
            (appended, thrown) -> {
              if (!isSent.get() && thrown instanceof RaftLogException failure) {
                countFailure(failure);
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
            EntryDraft.bytesFor(producer, copy),
            new AppendGate.Call() {
              @Override
              public @Nullable Throwable trySend(Executor afterwards) {
                return log.tryAppend(producer, registration, sequence, copy, caller);
              }

              /**
               * Fails the queued append. A cause that is not a {@link RaftLogException}, such as a
               * rejected token, is replaced by an exception that makes the producer retry.
               */
              @Override
              public void fail(Throwable cause) {
                caller.failed(
                    cause instanceof RaftLogException known
                        ? known
                        : new NoLeaderException(cause.toString()),
                    () -> copy);
              }
            });
    if (rejection != null) {
      countFailure(rejection);
    }
    return rejection;
  }

  /** Tells the log's observers about an append that failed before it reached the log. */
  void countFailure(RaftLogException cause) {
    Probe probe = log.probe();
    if (probe != null) {
      probe.appendFailed(cause);
    }
  }
}
