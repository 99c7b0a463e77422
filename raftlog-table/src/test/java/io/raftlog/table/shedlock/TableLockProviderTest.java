package io.raftlog.table.shedlock;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.RaftLogClient;
import io.raftlog.junit.TestCluster;
import io.raftlog.table.Table;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the provider against the contract that ShedLock documents, and through outages. */
@Isolated("sets ShedLock's clock")
class TableLockProviderTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String KEY = "shedlock/shop/job";

  private final TestCluster cluster = TestCluster.builder().log("shared").start();
  private Table table;
  private TableLockProvider one;
  private LockProvider other;

  @BeforeEach
  void host() {
    cluster.onStart(node -> Table.host(node, "shared"));
    table = Table.of(cluster.nodes().get(0), "shared");
    one = new TableLockProvider(table, "shop");
    Table second = Table.of(cluster.nodes().get(1), "shared");
    other = new TableLockProvider(second, "shop");
    List.of(table, second).forEach(each -> each.get(KEY).join()); // waits for the state machines
  }

  @AfterEach
  void close() {
    ClockProvider.setClock(Clock.systemUTC());
    cluster.close();
  }

  private static LockConfiguration named(String name, Duration atLeast) {
    return new LockConfiguration(ClockProvider.now(), name, HOUR, atLeast);
  }

  private static Optional<SimpleLock> lock(LockProvider provider) {
    return provider.lock(named("job", ZERO));
  }

  private static void setClockAhead(int minutes) {
    ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofMinutes(minutes)));
  }

  @Test
  void shouldExcludeOnlyTheSameLockOfTheSameApplicationUntilItIsUnlocked() {
    SimpleLock held = lock(one).orElseThrow();

    assertThat(lock(one)).isEmpty();
    assertThat(lock(other)).isEmpty();
    assertThat(other.lock(named("another job", ZERO))).isPresent();
    assertThat(lock(new TableLockProvider(table, "billing"))).isPresent();

    held.unlock();
    assertThat(LockValue.decode(table.get(KEY).join())).matches(LockValue::isExpired);
    assertThatIllegalStateException().isThrownBy(held::unlock);
    assertThat(lock(other)).isPresent();
  }

  @Test
  void shouldGiveAnExpiredLockToOneOfManyCallersAndIgnoreItsLateHolder() {
    SimpleLock late = lock(one).orElseThrow();
    setClockAhead(61);

    List<CompletableFuture<Optional<SimpleLock>>> attempts =
        IntStream.range(0, 8)
            .mapToObj(
                i ->
                    CompletableFuture.supplyAsync(
                        () -> lock(i % 2 == 0 ? one : other), task -> new Thread(task).start()))
            .toList();

    assertThat(attempts).filteredOn(attempt -> attempt.join().isPresent()).hasSize(1);
    late.unlock();
    assertThat(lock(one)).isEmpty();
  }

  @Test
  void shouldKeepALockForItsMinimumAfterAnUnlock() {
    one.lock(named("job", Duration.ofMinutes(10))).orElseThrow().unlock();

    assertThat(lock(other)).isEmpty();
    setClockAhead(11);
    assertThat(lock(other)).isPresent();
  }

  @Test
  void shouldExtendALockOnlyUntilItHasExpired() {
    SimpleLock first = lock(one).orElseThrow();
    SimpleLock extended = first.extend(HOUR.multipliedBy(2), ZERO).orElseThrow();

    assertThatIllegalStateException().isThrownBy(first::unlock);
    setClockAhead(90);
    assertThat(lock(other)).isEmpty();
    setClockAhead(121);
    assertThat(extended.extend(HOUR, ZERO)).isEmpty();
    assertThat(lock(other)).isPresent();
  }

  @Test
  void shouldRemoveExpiredLocksThatNobodyTakesAgain() {
    for (int i = 0; i < 20; i++) {
      assertThat(one.lock(named("order-" + i, ZERO))).isPresent();
    }
    setClockAhead(61);

    cluster.await(
        () -> {
          lock(one).orElseThrow().unlock();
          return table.list("shedlock/shop/order-").join().entries().isEmpty();
        });
  }

  @Test
  void shouldRemoveTheKeyOfAReleasedLockLater() {
    one.lock(named("once", ZERO)).orElseThrow().unlock();
    setClockAhead(1);

    cluster.await(
        () -> {
          lock(one).orElseThrow().unlock();
          return !table.get("shedlock/shop/once").join().isPresent();
        });
  }

  @Test
  void shouldSkipAFiringWhoseJobRanElsewhereWhileItWaitedForTheTable() {
    RaftLogClient client = cluster.addClient();
    Table remote = Table.of(client, "shared");
    remote.get(KEY).join();
    LockProvider late = new TableLockProvider(remote, "shop");
    cluster.isolate(client);
    CompletableFuture<Optional<SimpleLock>> firing = new CompletableFuture<>();
    Thread scheduler = new Thread(() -> firing.completeAsync(() -> lock(late), Runnable::run));
    scheduler.start();
    cluster.await(() -> isWaitingInLock(scheduler));

    setClockAhead(1);
    lock(one).orElseThrow().unlock();
    cluster.heal();

    assertThat(cluster.await(firing)).isEmpty();
    assertThat(lock(late)).isPresent();
  }

  private static boolean isWaitingInLock(Thread thread) {
    return Stream.of(thread.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals("join"));
  }

  @Test
  void shouldAwaitTheUnlockOfAnExtendedLockWithoutReleasingIt() throws Exception {
    SimpleLock held = lock(one).orElseThrow().extend(HOUR.multipliedBy(3), ZERO).orElseThrow();
    assertThat(lock(one)).isEmpty();
    setClockAhead(90);
    FutureTask<Void> shutdown =
        new FutureTask<>(
            () -> {
              one.awaitReleased(HOUR);
              return null;
            });
    new Thread(shutdown).start();

    one.awaitReleased(Duration.ofMillis(50));
    assertThat(lock(other)).isEmpty();
    assertThat(shutdown).isNotDone();

    held.unlock();
    shutdown.get(30, TimeUnit.SECONDS);
    assertThat(lock(other)).isPresent();
  }

  @Test
  @Timeout(30)
  void shouldNotAwaitALockThatHasExpired() throws Exception {
    assertThat(
            one.lock(
                new LockConfiguration(ClockProvider.now(), "job", Duration.ofMillis(200), ZERO)))
        .isPresent();

    one.awaitReleased(HOUR);

    assertThat(lock(other)).isPresent();
  }

  @Test
  void shouldReadFormatOneAndRejectAnotherFormat() {
    table.put(KEY, "1 4102444800000 host 1").join();
    assertThat(lock(one)).isEmpty();

    table.put(KEY, "2 something newer").join();
    assertThatThrownBy(() -> lock(one))
        .isInstanceOf(LockException.class)
        .hasMessageContainingAll(KEY, "format 1");
  }

  @Test
  void shouldFailWhenTheTableIsFull() {
    table.setMaxBytes(1 << 20).join();
    cluster.await(
        () -> {
          long free = table.maxBytes().join() - table.usedBytes().join();
          return free < 140
              || table.put("" + free, new byte[(int) Math.min(60_000, free - 140)]).join() == null;
        });

    assertThatThrownBy(() -> lock(one))
        .isInstanceOf(LockException.class)
        .hasMessageContaining("full");
  }

  @Test
  @Tag("slow")
  void shouldUndoAnExtensionThatIsStoredAfterItsLockHasExpired() {
    RaftLogClient client = cluster.addClient();
    LockProvider remote = new TableLockProvider(Table.of(client, "shared"), "shop");
    SimpleLock held = lock(remote).orElseThrow();
    cluster.isolate(client);
    ClockProvider.setClock(Clock.offset(Clock.systemUTC(), HOUR.minusSeconds(1)));

    assertThat(held.extend(HOUR, ZERO)).isEmpty();
    cluster.heal();

    cluster.await(() -> !table.get(KEY).join().isPresent());
  }

  @Test
  @Tag("slow")
  void shouldFailToLockButUnlockAndExtendInTheBackgroundOfAnOutage() {
    RaftLogClient client = cluster.addClient();
    LockProvider remote = new TableLockProvider(Table.of(client, "shared"), "shop");
    SimpleLock finished = lock(remote).orElseThrow();
    SimpleLock running = remote.lock(named("running", ZERO)).orElseThrow();
    cluster.isolate(client);
    CompletableFuture<Optional<SimpleLock>> extension = new CompletableFuture<>();
    new Thread(() -> extension.complete(running.extend(HOUR, ZERO))).start();

    assertThatThrownBy(() -> remote.lock(named("next", ZERO)))
        .isInstanceOf(LockException.class)
        .hasMessageContaining("majority");
    finished.unlock();
    assertThat(extension).isNotDone();
    cluster.heal();

    assertThat(cluster.await(extension)).isPresent();
    cluster.await(() -> lock(one).isPresent());
    assertThat(one.lock(named("next", ZERO))).isPresent();
  }
}
