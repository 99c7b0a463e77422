package io.raftlog.spring.internal.template;

import io.raftlog.AppendResult;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the outcome of the latest {@link NumberedAppend} for each sender's first two sequence
 * numbers. When the log rejects one of these as reused, it also rejects the old sequence numbers
 * that follow. Only that outcome tells whether the record differed in more than its trace headers.
 * Thread-safe.
 */
public final class FirstAppends {
  private static final int SEQUENCES = 2;
  private static final int MAX_OUTCOMES = 10_000;

  private record Key(String logId, String producerId, long sequence) {}

  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Key, CompletableFuture<AppendResult>> outcomes = new LinkedHashMap<>();

  void add(NumberedAppend append, CompletableFuture<AppendResult> outcome) {
    if (append.sequence() < SEQUENCES) {
      put(new Key(append.log().id(), append.producerId(), append.sequence()), outcome);
    }
  }

  private void put(Key key, CompletableFuture<AppendResult> outcome) {
    lock.lock();
    try {
      outcomes.remove(key);
      outcomes.put(key, outcome);
      if (outcomes.size() > MAX_OUTCOMES) {
        outcomes.remove(outcomes.keySet().iterator().next());
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the outcome of an earlier append of the same sender, or null if it is not known. */
  @Nullable CompletableFuture<AppendResult> outcomeOf(NumberedAppend later, long sequence) {
    lock.lock();
    try {
      return outcomes.get(new Key(later.log().id(), later.producerId(), sequence));
    } finally {
      lock.unlock();
    }
  }
}
