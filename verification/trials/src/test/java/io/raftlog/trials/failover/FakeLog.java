package io.raftlog.trials.failover;

import io.raftlog.AppendResult;
import io.raftlog.RaftLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A fake log that records the appended sequence numbers, and fails with exceptions that the test
 * has queued.
 */
final class FakeLog {
  /** The sequence numbers in the log, in order and without duplicates. */
  final List<Long> appended = new ArrayList<>();

  /** The exceptions with which the next appends fail, one per call. */
  final Deque<RuntimeException> failures = new ArrayDeque<>();

  int calls;

  /** Returns a log that supports only the append of a single payload. */
  RaftLog asLog() {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("append") && arguments[2] instanceof byte[]) {
            return append((Long) arguments[1]);
          }
          throw new UnsupportedOperationException(method.getName());
        };
    return (RaftLog)
        Proxy.newProxyInstance(
            RaftLog.class.getClassLoader(), new Class<?>[] {RaftLog.class}, handler);
  }

  private CompletableFuture<AppendResult> append(long sequence) {
    calls++;
    if (!failures.isEmpty()) {
      return CompletableFuture.failedFuture(failures.remove());
    }
    boolean duplicate = appended.contains(sequence);
    if (!duplicate) {
      appended.add(sequence);
    }
    return CompletableFuture.completedFuture(
        new AppendResult(
            appended.indexOf(sequence),
            1,
            duplicate ? AppendResult.Outcome.DUPLICATE : AppendResult.Outcome.APPENDED));
  }
}
