package io.raftlog.admin.internal.node;

import io.raftlog.AppendResult;
import io.raftlog.BackpressureException;
import io.raftlog.Consistency;
import io.raftlog.NodeId;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.admin.internal.protocol.Appends;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.internal.shared.AppendChecks;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.ProducerInternals;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;

/**
 * Appends the records of a request in order, up to the first failure. Thread-safe.
 *
 * <p>Requests that name no producer share one producer id for each node. A new id for each request
 * would evict the application's producers from the log's bounded producer table.
 */
public final class Appender {
  private final String sharedId;

  /**
   * Held while a request uses the shared producer id, because a concurrent registration of that id
   * would fence the request's producer.
   */
  private final ReentrantLock sharedIdLock = new ReentrantLock(true);

  public Appender(NodeId node) {
    sharedId = "raftlog-admin-" + node;
  }

  public Appends.Outcome append(RaftLog log, Appends appends, AdminCall request)
      throws IOException {
    String id = appends.producer();
    long first = Objects.requireNonNullElse(appends.sequence(), 0L);
    checkAll(log, Objects.requireNonNullElse(id, sharedId), first, appends);
    // Do a linearizable read first. If the log has no quorum, the request then fails here, where it
    // is certain that nothing was appended.
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    if (id != null) {
      return send(appends, request, i -> log.append(id, first + i, appends.message(i)));
    }
    lock(request);
    try {
      Producer producer = request.await(log.producer(sharedId));
      try {
        return send(appends, request, i -> producer.append(appends.message(i)));
      } finally {
        // The response reports each record, and must not wait beyond the request's deadline.
        ProducerInternals.closeWithoutWaiting(producer);
      }
    } finally {
      sharedIdLock.unlock();
    }
  }

  /** Checks all records first, so that an invalid record prevents the earlier appends too. */
  private static void checkAll(RaftLog log, String producer, long firstSequence, Appends appends) {
    int count = appends.payloads().size();
    for (int i = 0; i < count; i++) {
      try {
        AppendChecks.of(log).checkAppend(producer, firstSequence + i, appends.message(i));
      } catch (IllegalArgumentException e) {
        throw count == 1
            ? e
            : new IllegalArgumentException(
                "record %s of the %s in this request is invalid: %s"
                    .formatted(i + 1, count, e.getMessage()),
                e);
      }
    }
  }

  private void lock(AdminCall request) throws InterruptedIOException {
    try {
      if (!sharedIdLock.tryLock(request.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
        throw new ProblemException(
            Problem.Kind.UNAVAILABLE,
            "timed out behind another append without a producer id; retry, or specify a producer id");
      }
    } catch (InterruptedException e) {
      throw AdminCall.interrupted();
    }
  }

  private static Appends.Outcome send(
      Appends appends, AdminCall request, IntFunction<CompletableFuture<AppendResult>> append)
      throws IOException {
    List<Appends.Stored> stored = new ArrayList<>();
    int count = appends.payloads().size();
    try {
      while (stored.size() < count) {
        // Send one record at a time until one is not a duplicate, then send the rest together. This
        // protects a caller that mistakenly reuses sequence numbers for a different, longer input:
        // the request stops at the first rejected record. If all records were sent together, those
        // with unused sequence numbers would still be appended.
        int from = stored.size();
        int to = from == 0 || stored.get(from - 1).duplicate() ? from + 1 : count;
        for (CompletableFuture<AppendResult> call : start(from, to, append)) {
          AppendResult result = request.awaitChange(call);
          stored.add(
              new Appends.Stored(
                  result.offset(), result.outcome() == AppendResult.Outcome.DUPLICATE));
        }
      }
      return new Appends.Outcome(stored, null);
    } catch (RuntimeException e) {
      Problem problem = Problem.of(e);
      if (stored.isEmpty() && problem.error() == Problem.Kind.BAD_REQUEST) {
        throw e;
      }
      return new Appends.Outcome(stored, problem);
    }
  }

  /**
   * Starts the appends from index {@code from} to {@code to}, exclusive, and stops at the first one
   * that fails immediately. A backpressure failure is left out of the result if earlier appends
   * were started, because they may be what is using the capacity. The caller retries that append
   * when they have completed.
   */
  private static List<CompletableFuture<AppendResult>> start(
      int from, int to, IntFunction<CompletableFuture<AppendResult>> append) {
    List<CompletableFuture<AppendResult>> calls = new ArrayList<>();
    for (int i = from; i < to; i++) {
      CompletableFuture<AppendResult> call;
      try {
        call = append.apply(i);
      } catch (IllegalArgumentException e) {
        call = CompletableFuture.failedFuture(e);
      }
      if (call.isCompletedExceptionally()) {
        if (i == from
            || !ModuleWaits.join(call.handle((result, e) -> e instanceof BackpressureException))) {
          calls.add(call);
        }
        break;
      }
      calls.add(call);
    }
    return calls;
  }
}
