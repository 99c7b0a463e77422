package io.raftlog;

import static io.raftlog.Bank.deposit;
import static io.raftlog.Bank.describe;
import static io.raftlog.Bank.withdraw;
import static io.raftlog.TestCluster.CALM;
import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that the snapshots of a {@link Decider} save work, and never change a result. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class DeciderSnapshotContractTest {
  private static final String SNAPSHOTS = "snapshots";
  private static final String RECREATED = "recreated";
  private static final Codec<Long> CENTS = Codec.TEXT.map(Long::valueOf, Object::toString);

  /** More than two pages of events. */
  private static final int EVENTS = 600;

  private final TestCluster cluster = TestCluster.of(2, CALM);
  private final AtomicInteger applied = new AtomicInteger();

  @BeforeEach
  void start() {
    for (String id : cluster.members()) {
      RaftLogNode.Builder builder = cluster.builder(id).log(LOG, CALM).log(SNAPSHOTS, CALM);
      List.of(LOG, SNAPSHOTS, RECREATED).forEach(builder::indexKeys);
      cluster.put(id, builder.log("unindexed", CALM).start());
    }
    await().atMost(SOON).until(() -> cluster.node("n1").isReady() && instance().isReady());
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftLogs instance() {
    return cluster.instance("n2");
  }

  private Decider<Long> plain(String logId) {
    return instance()
        .decider(
            logId,
            () -> 0L,
            (balance, event) -> {
              applied.incrementAndGet();
              return Bank.apply(balance, event);
            });
  }

  private Decider<Long> bank(String logId) {
    return plain(logId).withSnapshots(SNAPSHOTS, "v1", CENTS);
  }

  /** Checks the balance of the key "a", and returns how many events that applied. */
  private int eventsAppliedFor(Decider<Long> bank, long balance) throws InterruptedException {
    applied.set(0);
    assertThat(bank.state("a")).isEqualTo(balance);
    return applied.get();
  }

  private void awaitSnapshot(Decider<Long> bank, long balance) {
    await().atMost(SOON).until(() -> eventsAppliedFor(bank, balance) == 0);
  }

  @Test
  void shouldApplyOnlyTheEventsAfterASnapshotOfTheSameFormat() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);
    assertThat(eventsAppliedFor(bank(LOG), EVENTS)).isEqualTo(EVENTS);
    awaitSnapshot(bank(LOG), EVENTS);

    deposit(bank(LOG), "a", 3, 1);

    await().atMost(SOON).until(() -> eventsAppliedFor(bank(LOG), EVENTS + 3) == 3);
    assertThat(eventsAppliedFor(plain(LOG).withSnapshots(SNAPSHOTS, "v2", CENTS), EVENTS + 3))
        .isEqualTo(EVENTS + 3);
  }

  @Test
  void shouldRememberARequestFromBeforeTheSnapshot() throws Exception {
    deposit(bank(LOG), "a", 1, 1000);
    List<String> stored = describe(withdraw(bank(LOG), "old", "a", 1000));
    deposit(bank(LOG), "a", EVENTS, 1);
    awaitSnapshot(bank(LOG), EVENTS);

    assertThat(describe(withdraw(bank(LOG), "old", "a", 1000))).hasSize(1).isEqualTo(stored);
    assertThatThrownBy(() -> withdraw(bank(LOG), "old", "a", 99_999))
        .isInstanceOf(SequenceReusedException.class);
  }

  @Test
  void shouldNotStoreAnEventThatCannotBeAppliedAfterASnapshot() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);
    awaitSnapshot(bank(LOG), EVENTS);

    assertThatThrownBy(
            () -> bank(LOG).decide("id", "a", "", cents -> List.of(Message.ofText("10.50 x"))))
        .isInstanceOf(NumberFormatException.class);

    assertThat(bank(LOG).state("a")).isEqualTo(EVENTS);
  }

  @Test
  void shouldNotSaveAStateThatItsCodecChanges() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);
    Decider<Long> lossy =
        plain(LOG).withSnapshots(SNAPSHOTS, "lossy", CENTS.map(n -> n, n -> n % 256));

    assertThat(lossy.state("a")).isEqualTo(EVENTS);
    awaitSnapshot(bank(LOG), EVENTS); // This snapshot is appended later.

    assertThat(lossy.state("a")).isEqualTo(EVENTS);
  }

  /** A decider whose state has no {@code equals}, and whose codec loses the count. */
  private Decider<AtomicInteger> forgetfulCounts(String format) {
    return instance()
        .<AtomicInteger>decider(
            LOG, AtomicInteger::new, (count, event) -> new AtomicInteger(count.get() + 1))
        .withSnapshots(SNAPSHOTS, format, Codec.TEXT.map(text -> new AtomicInteger(), n -> "any"));
  }

  @Test
  void shouldNotSaveAStateWhoseClassHasNoEquals() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);

    assertThat(forgetfulCounts("count").state("a")).hasValue(EVENTS);
    awaitSnapshot(bank(LOG), EVENTS); // This snapshot is appended later.

    assertThat(get(instance().events(SNAPSHOTS).last(LOG + "/count/a"))).isEmpty();
  }

  @Test
  void shouldNotUseAStoredSnapshotOfAStateWithoutEquals() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);
    awaitSnapshot(bank(LOG), EVENTS);

    assertThat(forgetfulCounts("v1").state("a")).hasValue(EVENTS);
  }

  @Test
  void shouldUseASnapshotWhoseDecodedStateEncodesToAnotherLength() throws Exception {
    // Like a HashMap that has shrunk, a decoded list is equal, but its encoding differs.
    Codec<List<Long>> withCapacity =
        Codec.TEXT.map(
            text -> List.of(Long.valueOf(text.strip())),
            list -> list.get(0) + (list instanceof ArrayList ? " " : ""));
    Decider<List<Long>> lists =
        instance()
            .<List<Long>>decider(
                LOG,
                () -> List.of(0L),
                (old, event) -> {
                  applied.incrementAndGet();
                  return new ArrayList<>(List.of(Bank.apply(old.get(0), event)));
                })
            .withSnapshots(SNAPSHOTS, "list", withCapacity);
    deposit(plain(LOG), "a", EVENTS, 1);

    await()
        .atMost(SOON)
        .untilAsserted(
            () -> {
              applied.set(0);
              assertThat(lists.state("a")).containsExactly((long) EVENTS);
              assertThat(applied).hasValue(0);
            });
  }

  @Test
  void shouldReplaceASnapshotThatLacksAField() throws Exception {
    record Account(long cents, long deposits) {}
    Codec<Account> tolerant =
        Codec.TEXT.map(
            text -> {
              String[] fields = (text + " 0").split(" ", -1);
              return new Account(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
            },
            account -> account.cents() + " " + account.deposits());
    Decider<Account> accounts =
        instance()
            .decider(
                LOG,
                () -> new Account(0, 0),
                (old, event) -> new Account(Bank.apply(old.cents(), event), old.deposits() + 1))
            .withSnapshots(SNAPSHOTS, "v1", tolerant);
    deposit(bank(LOG), "a", EVENTS, 1);
    awaitSnapshot(bank(LOG), EVENTS);

    assertThat(accounts.state("a")).isEqualTo(new Account(EVENTS, EVENTS));

    Events snapshots = instance().events(SNAPSHOTS);
    await()
        .atMost(SOON)
        .until(() -> get(snapshots.last(LOG + "/v1/a")).orElseThrow().text().equals("600 600"));
  }

  @Test
  void shouldNotQueueCallsBehindASnapshotLogThatARollingUpdateAdds() throws Exception {
    restartWithLog("n2", "added");
    Decider<Long> bank =
        cluster.node("n2").decider(LOG, () -> 0L, Bank::apply).withSnapshots("added", "v1", CENTS);

    Bank.together(64, number -> deposit(bank, "a", 2, 1));

    restartWithLog("n1", "added");
    await()
        .atMost(SOON)
        .until(
            () ->
                bank.state("a") == 128
                    && get(cluster.node("n2").events("added").last(LOG + "/v1/a")).isPresent());
  }

  private void restartWithLog(String id, String logId) {
    cluster.stop(id);
    cluster.put(
        id,
        cluster
            .builder(id)
            .log(LOG, CALM)
            .indexKeys(LOG)
            .log(logId, CALM)
            .indexKeys(logId)
            .start());
  }

  @Test
  void shouldReplaceATrimmedSnapshot() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);
    awaitSnapshot(bank(LOG), EVENTS);
    RaftLog snapshots = cluster.node("n2").log(SNAPSHOTS);

    get(snapshots.trimBefore(get(snapshots.endOffset(Consistency.LINEARIZABLE))));

    assertThat(eventsAppliedFor(bank(LOG), EVENTS)).isEqualTo(EVENTS);
    awaitSnapshot(bank(LOG), EVENTS);
  }

  @Test
  void shouldSaveASnapshotAlthoughItsLogIsTrimmedDuringTheCall() throws Exception {
    deposit(plain(LOG), "a", EVENTS, 1);
    RaftLog snapshots = cluster.node("n2").log(SNAPSHOTS);
    Codec<Long> trimming =
        CENTS.map(
            cents -> cents,
            cents -> {
              long end = get(snapshots.endOffset(Consistency.LINEARIZABLE));
              get(
                  snapshots.trimBefore(
                      get(snapshots.append("p" + end, 0, new byte[1])).offset() + 1));
              return cents;
            });

    awaitSnapshot(plain(LOG).withSnapshots(SNAPSHOTS, "v1", trimming), EVENTS);
  }

  @Test
  void shouldReplaceAnUnreadableSnapshot() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);
    awaitSnapshot(bank(LOG), EVENTS);
    Codec<Long> prefixed =
        Codec.TEXT.map(text -> Long.valueOf(text.split("=", 2)[1]), n -> "=" + n);
    Decider<Long> changed = plain(LOG).withSnapshots(SNAPSHOTS, "v1", prefixed);

    assertThat(eventsAppliedFor(changed, EVENTS)).isEqualTo(EVENTS);
    awaitSnapshot(changed, EVENTS);
  }

  @Test
  void shouldIgnoreASnapshotWhoseCodecThrowsAnUndeclaredException() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);
    awaitSnapshot(bank(LOG), EVENTS);
    Codec<Long> failing = Codec.of(CENTS::encode, bytes -> throwUndeclared(new Exception()));

    assertThat(plain(LOG).withSnapshots(SNAPSHOTS, "v1", failing).state("a")).isEqualTo(EVENTS);
  }

  /** Throws a checked exception as Kotlin or Lombok would. */
  @SuppressWarnings("unchecked")
  private static <E extends Exception> Long throwUndeclared(Exception thrown) throws E {
    throw (E) thrown;
  }

  @Test
  void shouldReadTheWholeHistoryIfNoEventCanBeAppliedToADecodedState() throws Exception {
    Codec<List<String>> immutable =
        Codec.TEXT.map(text -> List.of(text.split(",", -1)), texts -> String.join(",", texts));
    Decider<List<String>> lists =
        instance()
            .<List<String>>decider(
                LOG,
                ArrayList::new,
                (texts, event) -> {
                  texts.add(event.text());
                  return texts;
                })
            .withSnapshots(SNAPSHOTS, "texts-v1", immutable);
    deposit(bank(LOG), "a", EVENTS, 1);
    await().atMost(SOON).until(() -> !(lists.state("a") instanceof ArrayList));

    lists.decide("id", "a", "", texts -> List.of(Bank.event("a", 1)));

    assertThat(lists.state("a")).hasSize(EVENTS + 1);
  }

  @Test
  void shouldSaveTheProgressOfACallThatTimesOutInALongHistory() throws Exception {
    int events = 5_000;
    for (int stored = 0; stored < events; stored += 500) {
      deposit(plain(LOG), "a", 500, 1);
    }
    Duration timeout = Duration.ofSeconds(1);
    Decider<Long> slow =
        instance()
            .<Long>decider(
                LOG,
                () -> 0L,
                (balance, event) -> {
                  if (balance == 0) {
                    Instant timedOut = Instant.now().plus(timeout);
                    await().atMost(SOON).until(() -> Instant.now().isAfter(timedOut));
                  }
                  return Bank.apply(balance, event);
                })
            .withSnapshots(SNAPSHOTS, "v1", CENTS)
            .withTimeout(timeout);

    await().atMost(SOON).until(() -> catchThrowable(() -> slow.state("a")) == null);

    assertThat(bank(LOG).state("a")).isEqualTo(events);
  }

  @Test
  void shouldDecideWhenSnapshotsCannotBeSaved() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);
    Codec<Long> failing =
        Codec.of(
            state -> {
              throw new IOException("cannot encode");
            },
            CENTS::decode);
    Codec<Long> tooLarge =
        Codec.TEXT.map(
            text -> Long.valueOf(text.strip()),
            cents -> cents + " ".repeat(LogOptions.DEFAULT_MAX_PAYLOAD_BYTES));
    List<Decider<Long>> banks =
        List.of(
            plain(LOG).withSnapshots(SNAPSHOTS, "v1", failing),
            plain(LOG).withSnapshots(SNAPSHOTS, "v1", tooLarge),
            plain(LOG).withSnapshots("missing", "v1", CENTS),
            plain(LOG).withSnapshots("unindexed", "v1", CENTS));

    for (int i = 0; i < banks.size(); i++) {
      assertThat(withdraw(banks.get(i), "w" + i, "a", 1).isAppended()).isTrue();
      assertThat(eventsAppliedFor(banks.get(i), EVENTS - i - 1)).isEqualTo(EVENTS + i + 1);
    }
  }

  @Test
  void shouldSaveAStateBeforeTheDecisionModifiesIt() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);
    Decider<long[]> mutable =
        instance()
            .decider(LOG, () -> new long[1], (state, event) -> new long[] {state[0] + 1})
            .withSnapshots(SNAPSHOTS, "v1", CENTS.map(n -> new long[] {n}, state -> state[0]));
    Events snapshots = instance().events(SNAPSHOTS);

    await()
        .atMost(SOON)
        .until(
            () -> {
              mutable.decide(
                  "id",
                  "a",
                  "",
                  state -> {
                    state[0] = -1;
                    return List.of();
                  });
              return get(snapshots.last(LOG + "/v1/a")).isPresent();
            });

    assertThat(mutable.state("a")).containsExactly(EVENTS);
  }

  /** As after a restore, the snapshot is ahead of its log, and then its offset is reused. */
  @Test
  void shouldIgnoreTheSnapshotOfOtherEvents() throws Exception {
    for (long cents : List.of(1L, 2L)) {
      get(cluster.node("n2").createLog(RECREATED, CALM));
      await()
          .atMost(SOON)
          .ignoreException(AssertionError.class)
          .until(() -> get(instance().events(RECREATED).last("a")).isEmpty());
      Decider<Long> bank = bank(RECREATED);

      assertThat(bank.state("a")).isZero();
      deposit(bank, "a", 150, cents);
      assertThat(eventsAppliedFor(bank, 150 * cents)).isEqualTo(150);

      awaitSnapshot(bank, 150 * cents);
      get(cluster.node("n2").deleteLog(RECREATED));
    }
  }

  @Test
  void shouldFailEveryCallOnATrimmedEventLog() throws Exception {
    deposit(bank(LOG), "a", EVENTS, 1);
    awaitSnapshot(bank(LOG), EVENTS);

    get(cluster.node("n1").log(LOG).trimBefore(1));

    for (Decider<Long> bank : List.of(bank(LOG), plain(LOG))) {
      for (String key : List.of("a", "new")) {
        assertThatThrownBy(() -> withdraw(bank, "id", key, 0))
            .isInstanceOf(OffsetTrimmedException.class);
        assertThatThrownBy(() -> bank.state(key)).isInstanceOf(OffsetTrimmedException.class);
      }
    }
  }

  @Test
  void shouldRejectTheEventLogOrAnInvalidNameAsTheSnapshotLog() {
    for (String name : List.of(LOG, "not a name")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> plain(LOG).withSnapshots(name, "v1", CENTS));
    }
  }
}
