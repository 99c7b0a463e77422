package io.raftlog.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.AppendResult;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.memory.MemoryStorage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests record timestamps and lookups by time when the wall clock is temporarily wrong. */
class WrongClockTest {
  private static final long NOON = Instant.parse("2026-07-01T12:00:00Z").toEpochMilli();
  private static final long MINUTE = Duration.ofMinutes(1).toMillis();
  private static final long HOUR = 60 * MINUTE;
  private static final long TEN_YEARS = Duration.ofDays(3650).toMillis();
  private static final long EXPIRY_NANOS = 10_000 * Configs.ELECTION_NANOS;

  private final ReplicaConfig config =
      Configs.of(1, 1, new LogSettings(10, EXPIRY_NANOS), 0); // nothing is kept in memory
  private MemoryStorage storage = new MemoryStorage();
  private long wallMillis = NOON;
  private Replica replica = open();
  private long now;
  private long sequence;

  private Replica open() {
    storage.open("cluster", Configs.node(1));
    return Replicas.lonely(
        config,
        new SplittableRandom(1),
        listener -> storage.openLog(config.logId(), listener),
        Callbacks.onOneThread(Runnable::run),
        () -> wallMillis);
  }

  /** Restarts the replica, after a graceful close or as after a crash. */
  private void restart(boolean gracefully) {
    if (gracefully) {
      replica.beginClose();
      for (int round = 0; !replica.isClosed() && round < 10_000; round++) {
        work();
      }
      assertThat(replica.isClosed()).isTrue();
    }
    storage.close();
    storage = storage.reopened();
    now = 0;
    replica = open();
  }

  private void work() {
    replica.doWork(now);
    now = Math.max(now + 1, Math.min(replica.nextDeadlineNanos(now), now + 1_000));
  }

  /** Sets the wall clock, appends a record, and returns the record's timestamp. */
  private long appendAt(long millis) {
    wallMillis = millis;
    RecordBodies record = RecordBodies.of(List.of(new byte[10]));
    CompletableFuture<AppendResult> append =
        replica.appends().append(ProducerId.of("p"), 0, sequence++, record);
    for (int round = 0; !append.isDone() && round < 10_000; round++) {
      work();
    }
    assertThat(append).isCompleted();
    return append.join().timestamp();
  }

  private long offsetAt(long millis) {
    return replica.reader().offsetAt(millis).join();
  }

  /** Regression: after one start with a clock in the future, all later records kept that time. */
  @Test
  void shouldUseCorrectTimestampsOnceTheClockIsCorrected() {
    assertThat(appendAt(NOON + TEN_YEARS)).isEqualTo(NOON + TEN_YEARS);
    restart(true);

    assertThat(appendAt(NOON + MINUTE)).isEqualTo(NOON + MINUTE);
  }

  @Test
  void shouldUseCorrectTimestampsOnceARunningLeadersClockIsCorrected() {
    appendAt(NOON + TEN_YEARS);

    assertThat(appendAt(NOON + MINUTE)).isEqualTo(NOON + MINUTE);
  }

  @Test
  void shouldNotLetTimeGoBackForASmallCorrection() {
    appendAt(NOON);

    assertThat(appendAt(NOON - 5_000)).isEqualTo(NOON);
    assertThat(appendAt(NOON + 1)).isEqualTo(NOON + 1);
  }

  /** A host without a clock battery starts in 1970 until it has synchronized with NTP. */
  @Test
  void shouldIgnoreAClockThatWasNeverSet() {
    appendAt(NOON);

    assertThat(appendAt(MINUTE)).isEqualTo(NOON);
  }

  @Test
  void shouldFindRecordsByTimeThatWereAppendedAfterTheClockWasCorrected() {
    appendAt(NOON); // 0
    appendAt(NOON + TEN_YEARS); // 1
    appendAt(NOON + TEN_YEARS + MINUTE); // 2
    appendAt(NOON + 2 * MINUTE); // 3
    appendAt(NOON + 4 * MINUTE); // 4

    assertThat(offsetAt(NOON)).isEqualTo(0);
    assertThat(offsetAt(NOON + 1)).as("the clock was wrong then").isEqualTo(1);
    assertThat(offsetAt(NOON + 2 * MINUTE)).isEqualTo(1);
    assertThat(offsetAt(NOON + 2 * MINUTE + 1)).isEqualTo(4);
    assertThat(offsetAt(NOON + 4 * MINUTE + 1)).as("nothing since").isEqualTo(5);
    assertThat(offsetAt(NOON + TEN_YEARS)).isEqualTo(5);
  }

  /** A read from a timestamp must not miss records because other records have wrong timestamps. */
  @Test
  void shouldNotMissRecordsByTimeWhenAClockWasBehindForAWhile() {
    appendAt(NOON); // 0
    appendAt(NOON + HOUR); // 1
    appendAt(NOON - 5 * HOUR); // 2: the host boots with local time, before NTP corrects it
    appendAt(NOON + 2 * HOUR); // 3

    assertThat(offsetAt(NOON + 1)).isEqualTo(1);
    assertThat(offsetAt(NOON + HOUR)).isEqualTo(1);
    assertThat(offsetAt(NOON + HOUR + 1)).isEqualTo(3);
  }

  @Test
  void shouldRememberAcrossRestartsWhereTimeWentBack() {
    for (boolean gracefully : new boolean[] {true, false, true}) {
      appendAt(NOON + TEN_YEARS);
      appendAt(NOON + MINUTE * sequence);
      restart(gracefully);
    }
    appendAt(NOON + MINUTE * sequence);

    assertThat(offsetAt(NOON + MINUTE * 5)).as("4 was appended after 3 minutes").isEqualTo(4);
    assertThat(offsetAt(NOON + MINUTE * 6)).isEqualTo(6);
    assertThat(offsetAt(NOON + MINUTE * 7)).isEqualTo(7);
  }

  /** Producer expiry uses the log's monotonic time, which does not depend on the wall clock. */
  @Test
  void shouldExpireNoProducerWhenTheClockJumps() {
    appendAt(NOON);
    appendAt(NOON + TEN_YEARS);
    appendAt(NOON);
    restart(true);

    assertThat(appendAt(NOON + TEN_YEARS)).isEqualTo(NOON + TEN_YEARS);
  }

  /** Checks the guarantee of {@code RaftLog.offsetAt} under random clock errors. */
  @Test
  void shouldMissNoRecordByTimeHoweverWrongClocksWere() {
    SplittableRandom random = new SplittableRandom(7);
    for (int log = 0; log < 30; log++) {
      storage = new MemoryStorage();
      replica = open();
      now = 0;
      sequence = 0;
      long right = NOON;
      long wrongBy = 0;
      List<Long> timestamps = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        right += random.nextLong(10 * MINUTE);
        if (random.nextInt(5) == 0) {
          wrongBy = random.nextBoolean() ? 0 : random.nextLong(-5 * HOUR, 5 * HOUR);
        }
        timestamps.add(appendAt(right + wrongBy));
      }
      wallMillis = right;
      for (long time = NOON - HOUR; time < right + 6 * HOUR; time += random.nextLong(HOUR)) {
        int found = (int) offsetAt(time);

        assertThat(timestamps.subList(0, found)).noneMatch(isBetween(time, right));
        assertThat(found == timestamps.size() || timestamps.get(found) >= time).isTrue();
      }
    }
  }

  private static Predicate<Long> isBetween(long from, long to) {
    return timestamp -> timestamp >= from && timestamp <= to;
  }
}
