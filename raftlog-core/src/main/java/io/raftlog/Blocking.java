package io.raftlog;

import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.NonBlockingThread;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Implements the blocking API: waits on the calling thread for the futures of the asynchronous API.
 * Thread-safe.
 */
final class Blocking {
  private Blocking() {}

  /** The blocking view of a log. */
  record OverLog(RaftLog log) implements BlockingRaftLog {
    @Override
    public AppendResult append(String producerId, long sequence, byte[] payload)
        throws InterruptedException {
      return await(() -> log.append(producerId, sequence, payload));
    }

    @Override
    public AppendResult append(String producerId, long sequence, Message message)
        throws InterruptedException {
      return await(() -> log.append(producerId, sequence, message));
    }

    @Override
    public AppendResult appendMessages(
        String producerId, long firstSequence, List<Message> messages) throws InterruptedException {
      return await(() -> log.appendMessages(producerId, firstSequence, messages));
    }

    @Override
    public BlockingProducer producer(String producerId) throws InterruptedException {
      return await(() -> log.producer(producerId)).blocking();
    }

    @Override
    public ReadResult read(long offset) throws InterruptedException {
      return read(offset, ReadOptions.DEFAULT);
    }

    @Override
    public ReadResult read(long offset, int maxRecords) throws InterruptedException {
      return read(offset, ReadOptions.DEFAULT.withMaxRecords(maxRecords));
    }

    @Override
    public ReadResult read(long offset, ReadOptions options) throws InterruptedException {
      return awaitRead(() -> log.read(offset, options));
    }

    @Override
    public long offsetAt(Instant time) throws InterruptedException {
      return awaitRead(() -> log.offsetAt(time));
    }
  }

  /** The blocking view of a producer. */
  record OverProducer(Producer producer) implements BlockingProducer {
    @Override
    public String id() {
      return producer.id();
    }

    @Override
    public AppendResult append(byte[] payload) throws InterruptedException {
      return awaitAppend(() -> producer.append(payload));
    }

    @Override
    public AppendResult append(Message message) throws InterruptedException {
      return awaitAppend(() -> producer.append(message));
    }

    @Override
    public AppendResult appendMessages(List<Message> messages) throws InterruptedException {
      return awaitAppend(() -> producer.appendMessages(messages));
    }

    @Override
    public long lastSequence() {
      return producer.lastSequence();
    }

    @Override
    public long lastOffset() {
      return producer.lastOffset();
    }

    @Override
    public void close() {
      producer.close();
    }
  }

  /** Waits for an append or a registration. An interrupt ends the waiting, not the operation. */
  private static <T> T await(Supplier<CompletableFuture<T>> call) throws InterruptedException {
    return outcome(called(call));
  }

  /**
   * Waits for a producer's append. The append is started even if the thread was already
   * interrupted, so a caller that gets an {@link InterruptedException} knows that the append is in
   * progress.
   */
  private static AppendResult awaitAppend(Supplier<CompletableFuture<AppendResult>> call)
      throws InterruptedException {
    NonBlockingThread.checkMayWait();
    return outcome(call.get());
  }

  /** Waits for a read. An interrupt cancels the read. */
  private static <T> T awaitRead(Supplier<CompletableFuture<T>> call) throws InterruptedException {
    CompletableFuture<T> read = called(call);
    try {
      return outcome(read);
    } catch (InterruptedException e) {
      read.cancel(false);
      throw e;
    }
  }

  private static <T> CompletableFuture<T> called(Supplier<CompletableFuture<T>> call)
      throws InterruptedException {
    NonBlockingThread.checkMayWait();
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted before the call: nothing was done");
    }
    return call.get();
  }

  private static <T> T outcome(CompletableFuture<T> future) throws InterruptedException {
    try {
      return ModuleWaits.get(future);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RaftLogException failure) {
        throw failure.rethrown();
      }
      throw new CompletionException(e.getCause());
    }
  }
}
