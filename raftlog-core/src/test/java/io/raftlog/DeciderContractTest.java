package io.raftlog;

import static io.raftlog.Bank.deposit;
import static io.raftlog.Bank.describe;
import static io.raftlog.Bank.event;
import static io.raftlog.Bank.onAnotherThread;
import static io.raftlog.Bank.together;
import static io.raftlog.Bank.transfer;
import static io.raftlog.Bank.unchecked;
import static io.raftlog.Bank.withdraw;
import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the calls of a {@link Decider} without snapshots. */
@Execution(ExecutionMode.CONCURRENT)
class DeciderContractTest {
  private final TestCluster cluster = TestCluster.startedWithKeyIndex(3);

  @AfterEach
  void close() {
    cluster.close();
  }

  private Decider<Long> bank(String member) {
    return Decider.of(cluster.instance(member), LOG, () -> 0L, Bank::apply);
  }

  private Decider<Long> bank(int number) {
    return bank("n" + (1 + number % 3));
  }

  private static long sum(Iterable<Long> values) {
    long sum = 0;
    for (long value : values) {
      sum += value;
    }
    return sum;
  }

  private static void assertReused(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(SequenceReusedException.class);
  }

  @Test
  void shouldTryANewEventWithASequenceNumberAfterTheStoredOnes() throws Exception {
    Decider<Long> deduplicating =
        cluster
            .instance("n1")
            .decider(
                LOG,
                () -> -1L,
                (last, event) -> {
                  if (event.sequence() > last && event.text().equals("bad")) {
                    throw new IllegalArgumentException("bad event");
                  }
                  return event.sequence();
                });
    deduplicating.decide("first", "a", "good", last -> List.of(Message.ofText("good")));

    assertThatThrownBy(
            () ->
                deduplicating.decide("second", "a", "bad", last -> List.of(Message.ofText("bad"))))
        .hasMessage("bad event");
  }

  @Test
  void shouldStoreAcceptedRequestsAndDecideRefusedOnesAgain() throws Exception {
    Decider.Outcome opened =
        bank(0).decide("open", "a", "open", none -> List.of(Message.ofText("500 opened")));
    Decider.Outcome refused = withdraw(bank(1), "w", "a", 600);
    deposit(bank(2), "a", 1, 500);

    assertThat(describe(opened)).containsExactly("a: 500 opened []");
    assertThat(refused.isAppended()).isFalse();
    assertThat(withdraw(bank(1), "w", "a", 600).isAppended()).isTrue();
    assertThat(bank(0).state("a")).isEqualTo(400);
    assertThat(get(cluster.log("n1").endOffset(Consistency.LINEARIZABLE))).isEqualTo(3);
  }

  @Test
  void shouldStoreNothingIfOneEventCannotBeApplied() throws Exception {
    deposit(bank(0), "a", 1, 10);
    List<Message> malformed = List.of(event("a", 1), Message.ofText("10.50 x").withTextKey("b"));

    assertThatThrownBy(() -> bank(0).decide("id", List.of("a", "b"), "", balances -> malformed))
        .isInstanceOf(NumberFormatException.class);
    assertThatThrownBy(() -> deposit(bank(0), "a", 2, -6)).hasMessageContaining("overdrawn");

    assertThat(bank(0).state("a")).isEqualTo(10);
    assertThat(bank(0).state("b")).isZero();
  }

  @Test
  void shouldReturnAStoredRequestWhoseEventCannotBeAppliedTwice() throws Exception {
    deposit(bank(0), "a", 1, 10);
    Decider.Outcome first = bank(0).decide("id", "a", "", balance -> List.of(event("a", -10)));

    Decider.Outcome retry = bank(1).decide("id", "a", "", balance -> List.of(event("a", -10)));

    assertThat(describe(retry)).hasSize(1).isEqualTo(describe(first));
  }

  @Test
  void shouldTryNewEventsInOrderOnAStateThatTheDecisionNeverSees() throws Exception {
    deposit(bank(0), "a", 1, 10);
    Decider<List<LogRecord>> histories =
        cluster
            .instance("n1")
            .decider(
                LOG,
                ArrayList::new,
                (history, event) -> {
                  assertThat(event.offset()).isEqualTo(history.size());
                  assertThat(history).allMatch(earlier -> earlier.timestamp() <= event.timestamp());
                  history.add(event);
                  return history;
                });
    List<List<LogRecord>> kept = new ArrayList<>();

    histories.decide(
        "id",
        "a",
        "",
        history -> {
          history.clear();
          kept.add(history);
          return List.of(event("a", 1), event("a", 2));
        });

    assertThat(kept).containsExactly(List.of());
    assertThat(histories.state("a")).hasSize(3);
  }

  @Test
  void shouldApplyEveryPageOnTheCallingThread() throws Exception {
    deposit(bank(0), "a", 600, 1);
    Set<Thread> threads = new HashSet<>();
    Decider<Long> bank =
        cluster
            .instance("n2")
            .decider(
                LOG,
                () -> 0L,
                (balance, event) -> {
                  threads.add(Thread.currentThread());
                  return Bank.apply(balance, event);
                });

    assertThat(bank.state("a")).isEqualTo(600);
    assertThat(threads).containsExactly(Thread.currentThread());
  }

  @Test
  @Tag("slow")
  void shouldNeitherOverdrawNorLoseMoneyUnderConcurrentRequests() throws Exception {
    for (int key = 0; key < 4; key++) {
      deposit(bank(0), "k" + key, 1, 500);
    }

    List<Long> paid =
        together(
            120,
            n -> {
              String from = "k" + n / 4 % 4;
              if (n % 5 == 0) {
                return withdraw(bank(n), "c" + n, from, 40).isAppended() ? 40L : 0L;
              }
              transfer(bank(n), "c" + n, from, "k" + (n / 4 + 1 + n % 3) % 4, 170);
              return 0L;
            });

    assertThat(sum(paid)).isPositive();
    assertThat(sum(paid) + sum(together(4, key -> bank(key).state("k" + key)))).isEqualTo(2000);
  }

  @Test
  @Tag("slow")
  void shouldQueueTheCallsOfOneInstanceInsteadOfRetryingThem() throws Exception {
    deposit(bank(0), "hot", 1, 96);
    AtomicInteger attempts = new AtomicInteger();

    together(
        48,
        n ->
            bank("n2")
                .decide(
                    "one" + n,
                    "hot",
                    "withdraw 1",
                    balance -> {
                      attempts.incrementAndGet();
                      return List.of(event("hot", -1));
                    }));
    together(48, n -> withdraw(bank(n), "all" + n, "hot", 1));

    assertThat(attempts).hasValue(48);
    assertThat(bank(0).state("hot")).isZero();
  }

  /** With 1,000 cents, a late copy's decision refuses. With 5,000, it returns other events. */
  @ParameterizedTest
  @ValueSource(longs = {1000, 5000})
  void shouldReturnTheStoredEventsToRacingCopiesOfARequest(long start) throws Exception {
    for (String key : List.of("a", "b", "c")) {
      deposit(bank(0), key, 1, start);

      List<List<String>> results =
          together(8, n -> describe(transfer(bank(n), "id", key, "to-" + key, 600)));

      assertThat(Set.copyOf(results)).singleElement().matches(events -> events.size() == 2);
      assertThat(bank(0).state(key)).isEqualTo(start - 600);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1000, 5000})
  void shouldRejectAnIdThatAnotherRequestHasUsed(long start) throws Exception {
    deposit(bank(0), "a", 1, start);
    transfer(bank(0), "id", "a", "b", 600);
    get(cluster.instance("n1").events(LOG).append("plain", "c", 0, List.of(event("c", 1))));

    assertReused(() -> transfer(bank(1), "id", "a", "b", 700));
    assertReused(() -> transfer(bank(1), "id", "b", "a", 600));
    assertReused(() -> transfer(bank(1), "id", "a", "third", 600));
    assertReused(() -> transfer(bank(1), "id", "empty", "b", 600));
    assertReused(() -> withdraw(bank(1), "id", "a", 600));
    assertReused(() -> withdraw(bank(1), "plain", "c", 1));
    assertThat(bank(2).state("a")).isEqualTo(start - 600);
  }

  @Test
  void shouldReturnTheStoredTraceHeaderToARetry() throws Exception {
    Message event = event("a", 1);
    List<Message> first = List.of(event.withTextHeader("traceparent", "first"));
    List<Message> second = List.of(event.withTextHeader("traceparent", "second"));

    List<String> stored = describe(bank(0).decide("id", "a", "", balance -> first));

    assertThat(stored).singleElement().asString().endsWith("[traceparent=first]");
    assertThat(describe(bank(1).decide("id", "a", "", balance -> second))).isEqualTo(stored);
  }

  @Test
  void shouldRethrowTheExceptionOfADecisionUnlessItsRequestIsStored() throws Exception {
    deposit(bank(0), "a", 1, 400);
    List<String> stored = describe(withdraw(bank(0), "stored", "a", 400));
    ArithmeticException refusal = new ArithmeticException();
    Bank.NumberedTask<Decider.Outcome> throwing =
        n ->
            bank(1)
                .decide(
                    n == 0 ? "stored" : "new",
                    "a",
                    "withdraw 400",
                    balance -> {
                      throw refusal;
                    });

    assertThat(describe(throwing.run(0))).isEqualTo(stored);
    assertThatThrownBy(() -> throwing.run(1)).isSameAs(refusal);
  }

  @Test
  void shouldReturnTheStoredEventsToARetryWhoseDecisionThrowsAnError() throws Exception {
    deposit(bank(0), "a", 1, 400);
    List<String> stored = describe(withdraw(bank(0), "stored", "a", 400));

    Decider.Outcome retried =
        bank(1)
            .decide(
                "stored",
                "a",
                "withdraw 400",
                balance -> {
                  throw new AssertionError("no money");
                });

    assertThat(describe(retried)).isEqualTo(stored);
  }

  @Test
  void shouldNotHoldTheEventsOfAllKeysInMemoryTogether() throws Exception {
    List<String> keys = IntStream.range(0, 50).mapToObj(number -> "k" + number).toList();
    deposit(bank(0), "k0", 1, 1);
    Events events = cluster.instance("n1").events(LOG);
    List<Long> seenInLastKey = new ArrayList<>();
    Decider<Long> bank =
        cluster
            .instance("n1")
            .decider(
                LOG,
                () -> 0L,
                (balance, event) -> {
                  if (event.offset() == 0) {
                    // The call sees this event only if it has not read the last key yet.
                    get(events.append("late", "k49", 0, List.of(Message.ofText("7 late"))));
                  }
                  return Bank.apply(balance, event);
                });

    bank.decide(
        "id",
        keys,
        "look",
        balances -> {
          seenInLastKey.add(balances.get("k49"));
          return List.of();
        });

    assertThat(seenInLastKey).containsExactly(7L);
  }

  @Test
  void shouldRejectMistakesAndReleaseTheKeys() throws Exception {
    Decider<Long> bank = bank(0);

    assertThatIllegalArgumentException().isThrownBy(() -> transfer(bank, "m", "a", "a", 0));
    assertThatIllegalArgumentException().isThrownBy(() -> withdraw(bank, "", "a", 0));
    assertThatIllegalArgumentException().isThrownBy(() -> bank.withTimeout(Duration.ZERO));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> bank.decide("m", List.of(), "", all -> List.of()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> bank.decide("m", List.of("a", "b"), "", all -> List.of(event("a", 1))));
    // JUnit runs this test in a ForkJoinPool, where a nested call is not detected.
    together(
        1,
        onPlainThread ->
            assertThatIllegalStateException()
                .isThrownBy(
                    () ->
                        bank.decide(
                            "m",
                            "a",
                            "",
                            none -> unchecked(() -> withdraw(bank, "n", "a", 0)).events()))
                .withMessageContaining("must not call decide"));
    assertThat(get(onAnotherThread(() -> transfer(bank, "m", "a", "b", 0))).isAppended()).isTrue();
  }

  @Test
  void shouldBuildANewStateAfterAConflict() throws Exception {
    Decider<long[]> mutable =
        cluster
            .instance("n2")
            .decider(
                LOG,
                () -> new long[1],
                (state, event) -> {
                  state[0] += Bank.cents(event);
                  return state;
                });
    deposit(bank("n1"), "a", 1, 100);
    List<Long> seen = new ArrayList<>();

    mutable.decide(
        "id",
        "a",
        "",
        state -> {
          state[0] -= 30;
          seen.add(state[0]);
          if (seen.size() == 1) {
            get(onAnotherThread(() -> deposit(bank("n1"), "a", 1, 5)));
          }
          return List.of(event("a", -30));
        });

    assertThat(seen).containsExactly(70L, 75L);
  }

  /** The keys' reads overlap, so a refusal is only safe if no key changes until it is checked. */
  @Test
  void shouldDecideARefusalAgainIfOneOfSeveralKeysHasChanged() throws Exception {
    deposit(bank("n1"), "a", 1, 100);
    List<List<Long>> seen = new ArrayList<>();

    bank("n2")
        .decide(
            "audit",
            List.of("a", "b"),
            "",
            balances -> {
              seen.add(List.copyOf(balances.values()));
              if (seen.size() == 1) {
                get(onAnotherThread(() -> transfer(bank("n1"), "move", "a", "b", 100)));
              }
              return List.of();
            });

    assertThat(seen).containsExactly(List.of(100L, 0L), List.of(0L, 100L));
  }

  @Test
  void shouldReportBackpressureWhileAnotherCallHoldsTheKey() throws Exception {
    Decider<Long> hasty = bank(0).withTimeout(Duration.ofMillis(50));
    List<Throwable> thrown = new ArrayList<>();

    bank(0)
        .decide(
            "slow",
            "b",
            "",
            balance -> {
              thrown.add(
                  get(
                      onAnotherThread(
                          () -> catchThrowable(() -> transfer(hasty, "t", "a", "b", 0)))));
              return List.of();
            });

    assertThat(thrown).singleElement().isInstanceOf(BackpressureException.class);
    assertThat(transfer(bank(0), "t", "a", "b", 0).isAppended()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void shouldPayOnceAfterAnUnknownOutcomeInAnElection(boolean callsLeader) throws Exception {
    deposit(bank(0), "a", 1, 1000);
    String leader = cluster.awaitLeader();
    String caller = callsLeader ? leader : cluster.other(leader);
    Decider<Long> hasty = bank(caller).withTimeout(Duration.ofSeconds(1));

    assertThatThrownBy(
            () ->
                hasty.decide(
                    "id",
                    "a",
                    "withdraw 600",
                    balance -> {
                      cluster.network.isolate(leader);
                      cluster.network.isolate(caller);
                      return List.of(event("a", -600));
                    }))
        .isInstanceOf(AppendOutcomeUnknownException.class);
    assertThatThrownBy(() -> withdraw(hasty, "other", "a", 1500))
        .isInstanceOf(NoLeaderException.class);
    cluster.network.heal();
    cluster.network.isolate(leader);
    cluster.awaitLeader(cluster.others(leader));
    List<String> retry = describe(withdraw(bank(cluster.other(leader)), "id", "a", 600));
    cluster.network.heal();
    cluster.awaitLeader();

    assertThat(withdraw(bank(caller), "other", "a", 1500).isAppended()).isFalse();
    assertThat(describe(withdraw(bank(caller), "id", "a", 600))).hasSize(1).isEqualTo(retry);
    assertThat(together(3, n -> bank(n).state("a"))).containsOnly(400L);
  }

  @Test
  @Tag("slow")
  void shouldDecideInAConsumersHandler() throws Exception {
    CompletableFuture<Decider.Outcome> fee = new CompletableFuture<>();
    deposit(bank(0), "a", 1, 100);

    var unused =
        cluster
            .instance("n2")
            .log(LOG)
            .consume(
                "fees",
                record -> {
                  if (record.offset() == 0) {
                    fee.complete(unchecked(() -> withdraw(bank("n2"), "fee", "a", 1)));
                  }
                });

    assertThat(get(fee).isAppended()).isTrue();
    assertThat(bank(0).state("a")).isEqualTo(99);
  }

  @Test
  void shouldNotRepeatARequestWhoseIdIsTrimmedDuringItsRetry() throws Exception {
    deposit(bank(0), "a", 1, 500);
    withdraw(bank(0), "w", "a", 100);
    List<RaftLog> replicas =
        Stream.of("n1", "n2", "n3").map(id -> cluster.node(id).log(LOG)).toList();

    assertThatThrownBy(
            () ->
                bank(0)
                    .decide(
                        "w",
                        "a",
                        "withdraw 100",
                        balance -> {
                          replicas.forEach(log -> get(log.trimBefore(2)));
                          return List.of(Bank.event("a", -100));
                        }))
        .isInstanceOf(OffsetTrimmedException.class);

    assertThat(get(replicas.get(0).endOffset(Consistency.LINEARIZABLE))).isEqualTo(2);
  }

  @Test
  void shouldRejectCallsOnACallbackThread() throws Exception {
    deposit(bank(0), "a", 1, 100);
    List<Throwable> thrown = new ArrayList<>();

    get(
        cluster
            .instance("n1")
            .events(LOG)
            .read(
                "a",
                0,
                event -> {
                  thrown.add(catchThrowable(() -> withdraw(bank("n1"), "id", "a", 1)));
                  thrown.add(catchThrowable(() -> bank("n1").state("a")));
                }));

    assertThat(thrown).hasSize(2).hasOnlyElementsOfType(IllegalStateException.class);
    assertThat(bank(0).state("a")).isEqualTo(100);
  }

  @Test
  void shouldDecideAQueuedPoolTaskThatRunsInsideAWaitingDecision() throws Exception {
    Decider<Long> bank = bank(0);
    deposit(bank, "b", 1, 500);
    ForkJoinPool pool = new ForkJoinPool(1);
    try {
      Future<Decider.Outcome> first =
          pool.submit(
              () -> {
                return bank.decide(
                    "first",
                    "a",
                    "",
                    none -> {
                      CompletableFuture.supplyAsync(
                              () -> unchecked(() -> withdraw(bank, "second", "b", 100)), pool)
                          .join();
                      return List.of(event("a", 1));
                    });
              });

      assertThat(first.get().isAppended()).isTrue();
      assertThat(bank.state("b")).isEqualTo(400);
    } finally {
      pool.shutdownNow();
    }
  }
}
