package io.raftlog.hosts;

import static io.raftlog.hosts.Checks.await;
import static io.raftlog.hosts.Checks.check;

import io.raftlog.Decider;
import io.raftlog.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/**
 * raftlog works while the host blocks every thread of the common pool, and when that pool's tasks
 * call it.
 */
public final class BusyCommonPool {
  private static final int DEPOSITS = 200;

  private BusyCommonPool() {}

  public static void main(String[] args) throws Exception {
    int threads = ForkJoinPool.getCommonPoolParallelism();
    check(threads > 2, "the common pool has only " + threads + " threads");
    Semaphore blocker = new Semaphore(0);
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool().execute(blocker::acquireUninterruptibly);
    }
    await("a saturated pool", () -> blocker.getQueueLength() == threads);
    try (Shop shop = new Shop()) {
      shop.useEveryFeature();
      check(!ForkJoinPool.commonPool().hasQueuedSubmissions(), "a task waits for the common pool");
      blocker.release(threads);

      Decider<Long> accounts = shop.accounts();
      // Tasks that a pool thread submits go to its own queue, from which a waiting call could run
      // them.
      CompletableFuture.supplyAsync(
              () ->
                  IntStream.range(0, DEPOSITS)
                      .mapToObj(i -> CompletableFuture.runAsync(() -> deposit(accounts, "a" + i)))
                      .toList())
          .join()
          .forEach(CompletableFuture::join);
      for (int i = 0; i < DEPOSITS; i++) {
        check(accounts.state("a" + i) == 1, "deposit " + i + " is missing");
      }
    }
  }

  private static void deposit(Decider<Long> accounts, String key) {
    try {
      accounts.decide("salary", key, "deposit", cents -> List.of(Message.ofText("1")));
    } catch (InterruptedException e) {
      throw new CompletionException(e);
    }
  }
}
