package io.raftlog.hosts;

import static io.raftlog.hosts.Checks.check;

import io.raftlog.table.Election;
import io.raftlog.table.Table;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Many virtual threads ask who leads and read the table, while a short lease is renewed. On Java
 * 21, a monitor in raftlog would pin both carriers.
 */
public final class OnVirtualThreads {

  private OnVirtualThreads() {}

  public static void main(String[] args) throws Exception {
    // These sources are compiled for Java 17.
    var requests =
        (ExecutorService) Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
    try (Shop shop = new Shop()) {
      requests
          .submit(
              () -> {
                shop.useEveryFeature();
                return true;
              })
          .get();
      Table prices = Table.of(shop.client(), "prices");
      try (Election election = shop.elect(Duration.ofMillis(100))) {
        AtomicInteger callsAsLeader = new AtomicInteger();
        Callable<Object> request =
            Executors.callable(
                () -> {
                  for (int i = 0; i < 200; i++) {
                    if (election.isLeader()) {
                      callsAsLeader.incrementAndGet();
                    }
                    check(prices.get("tea").join().text().equals("3 €"), "the price changed");
                  }
                });
        while (callsAsLeader.get() == 0) {
          for (Future<Object> result : requests.invokeAll(Collections.nCopies(200, request))) {
            result.get();
          }
        }
      }
    }
  }
}
