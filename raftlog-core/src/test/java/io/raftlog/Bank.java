package io.raftlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CyclicBarrier;

/**
 * The requests with which the tests use a {@link Decider}. An event is "CENTS UUID", so no two
 * attempts have equal events.
 */
final class Bank {
  interface NumberedTask<T> {
    T run(int number) throws Exception;
  }

  private Bank() {}

  static Message event(String key, long cents) {
    return Message.ofText(cents + " " + UUID.randomUUID()).withTextKey(key);
  }

  static long cents(LogRecord event) {
    return Long.parseLong(event.text().substring(0, event.text().indexOf(' ')));
  }

  static Long apply(Long balance, LogRecord event) {
    if (balance + cents(event) < 0) {
      throw new AssertionError("overdrawn at offset " + event.offset());
    }
    return balance + cents(event);
  }

  static Decider.Outcome deposit(Decider<Long> bank, String key, int count, long cents)
      throws InterruptedException {
    return bank.decide(
        UUID.randomUUID().toString(),
        key,
        "deposit",
        balance -> Collections.nCopies(count, event(key, cents)));
  }

  static Decider.Outcome withdraw(Decider<Long> bank, String id, String key, long cents)
      throws InterruptedException {
    return bank.decide(
        id,
        key,
        "withdraw " + cents,
        balance -> balance < cents ? List.of() : List.of(event(key, -cents)));
  }

  static Decider.Outcome transfer(Decider<Long> bank, String id, String from, String to, long cents)
      throws InterruptedException {
    return bank.decide(
        id,
        List.of(from, to),
        "transfer " + cents,
        balances ->
            balances.get(from) < cents
                ? List.of()
                : List.of(event(from, -cents), event(to, cents)));
  }

  /** Describes each event's key, payload and headers. */
  static List<String> describe(Decider.Outcome outcome) {
    return outcome.events().stream()
        .map(
            event ->
                "%s: %s %s"
                    .formatted(
                        UTF_8.decode(event.key()),
                        UTF_8.decode(event.payload()),
                        event.headers().stream().map(h -> h.name() + "=" + h.text()).toList()))
        .toList();
  }

  /** Runs tasks concurrently, each on its own thread, and returns their results. */
  static <T> List<T> together(int count, NumberedTask<T> task) {
    CyclicBarrier start = new CyclicBarrier(count);
    List<CompletableFuture<T>> results = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int number = i;
      results.add(
          onAnotherThread(
              () -> {
                start.await();
                return task.run(number);
              }));
    }
    return results.stream().map(TestCluster::get).toList();
  }

  static <T> CompletableFuture<T> onAnotherThread(Callable<T> task) {
    return CompletableFuture.supplyAsync(
        () -> unchecked(task), run -> new Thread(run, "test-caller").start());
  }

  static <T> T unchecked(Callable<T> task) {
    try {
      return task.call();
    } catch (Exception e) {
      throw e instanceof RuntimeException same ? same : new CompletionException(e);
    }
  }
}
