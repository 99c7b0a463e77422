package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.ElasticCluster.thrown;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumerStatus.State;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.support.Slicing;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A key that waits delays only itself, and stays in order through every operation on its group. */
@Tag("slow")
class WaitingKeysContractTest {
  private static final ConsumeOptions TWO =
      ConsumeOptions.DEFAULT
          .withSlices(2)
          .withBackoff(Duration.ofMillis(1), Duration.ofMillis(20))
          .withLease(Duration.ofMinutes(1));

  /** Keys that all belong to slice 0 of two. The tests name them by their index. */
  private static final List<String> KEYS =
      IntStream.range(0, 600)
          .mapToObj(i -> "k" + i)
          .filter(key -> Slicing.sliceOf(StandardCharsets.UTF_8.encode(key), 0, 2) == 0)
          .toList();

  private final ElasticCluster cluster = ElasticCluster.calm();
  private final Queue<Long> handled = new ConcurrentLinkedQueue<>();
  private final Set<Integer> down = ConcurrentHashMap.newKeySet();
  private final Set<Long> bad = ConcurrentHashMap.newKeySet();
  private final AtomicInteger waits = new AtomicInteger();
  private volatile Duration delay = Duration.ofHours(1);
  private int sent;

  @BeforeEach
  void start() {
    cluster.bootstrap("a");
    down.add(0);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftLog log() {
    return cluster.log("a");
  }

  private void send(int... keys) {
    List<Message> messages =
        Arrays.stream(keys)
            .mapToObj(key -> Message.ofText("x").withTextKey(KEYS.get(key)))
            .toList();
    get(log().appendMessages("p", sent, messages));
    sent += keys.length;
  }

  private void check(LogRecord record) {
    if (down.contains(KEYS.indexOf(record.keyText()))) {
      waits.incrementAndGet();
      throw RetryLaterException.forKey("no endpoint", delay);
    }
    if (bad.contains(record.offset())) {
      throw new IllegalArgumentException("the record is invalid");
    }
  }

  private ConsumerFeed consume(ConsumeOptions options) {
    return log()
        .consume(
            "g",
            options,
            record -> {
              check(record);
              handled.add(record.offset());
            });
  }

  private Subscribed stored() {
    NodeLog member = (NodeLog) cluster.node("a").log(TestCluster.LOG);
    return member.backend().positions().get(SubscriptionId.of("g").slice(0, 2));
  }

  /** Lets the records 0, 2 and 4 wait, and returns when 1 and 3 are stored as handled. */
  private ConsumerFeed letOneKeyWait(ConsumeOptions options) {
    send(0, 1, 0, 1, 0);
    ConsumerFeed feed = consume(options);
    soon(() -> stored() != null && stored().ahead() == 5);
    assertThat(handled).containsExactly(1L, 3L);
    handled.clear();
    return feed;
  }

  private void retryNow() {
    get(log().pause("g"));
    get(log().resume("g"));
  }

  private void recoverAndExpect(Long... offsets) {
    down.clear();
    retryNow();
    awaitEnd();
    assertThat(handled).containsExactly(offsets);
  }

  private void awaitEnd() {
    RaftLog member = cluster.node("a").log(TestCluster.LOG);
    soon(() -> member.subscriptions().get(0).position() == sent);
  }

  private static void stop(ConsumerFeed feed) {
    feed.close();
    get(feed.stopped());
  }

  @Test
  void shouldHandleOtherKeysAndKeepTheCommittedOffsetAtTheWaitingRecord() {
    ConsumerFeed feed = letOneKeyWait(TWO);

    assertThat(stored().position()).isZero();
    assertThat(stored().keys().oldest().orElseThrow())
        .returns(0L, KeyProgress.Key::first)
        .returns(4L, KeyProgress.Key::last);
    assertThat(feed.status())
        .returns(State.ACTIVE, ConsumerStatus::state)
        .returns(0L, ConsumerStatus::failures)
        .returns(
            "retry later for a key at offset 0: no endpoint; 1 key waits in slice 0, and its other keys continue",
            ConsumerStatus::problem);
    recoverAndExpect(0L, 2L, 4L);
    soon(() -> feed.status().problem().isEmpty());
  }

  @Test
  void shouldUseLevel16OnlyWhenAKeyWaits() {
    send(1);
    consume(TWO);
    soon(() -> stored() != null && stored().position() == 1);
    assertThat(cluster.node("a").usedFeatureLevel(TestCluster.LOG)).hasValue(13);

    send(0);

    soon(() -> stored().keys() != null);
    assertThat(cluster.node("a").usedFeatureLevel(TestCluster.LOG)).hasValue(16);
  }

  @Test
  void shouldRetryAShortWaitWithoutACommit() {
    delay = Duration.ZERO;
    letOneKeyWait(TWO);
    Subscribed before = stored();

    soon(() -> waits.get() > 20);

    assertThat(stored()).isEqualTo(before);
    down.clear();
    awaitEnd();
    assertThat(handled).containsExactly(0L, 2L, 4L);
  }

  @Test
  void shouldSplitABatchUntilTheWaitingRecordIsAlone() {
    send(1, 2, 0, 1, 0, 2, 1);
    ConsumerFeed feed =
        log()
            .consumeBatches(
                "g",
                TWO,
                records -> {
                  records.forEach(this::check);
                  records.forEach(record -> handled.add(record.offset()));
                });

    soon(() -> handled.size() == 5);

    assertThat(feed.status().failures()).isZero();
    recoverAndExpect(0L, 1L, 3L, 5L, 6L, 2L, 4L);
  }

  @Test
  void shouldContinueTheWaitAndRepeatNothingAfterARestart() {
    stop(letOneKeyWait(TWO));
    cluster.stop("a");
    cluster.start("a");
    cluster.awaitReady();

    consume(TWO);
    send(0, 1);

    soon(() -> handled.contains(6L));
    assertThat(waits).hasValue(1);
    recoverAndExpect(6L, 0L, 2L, 4L, 5L);
  }

  @Test
  void shouldKeepWaitingWhenAnotherGroupChanges() {
    ConsumerFeed feed = letOneKeyWait(TWO);

    stop(startOtherGroup());
    get(log().pause("other"));
    get(log().rewind("other", StartAt.earliest()));
    send(1);
    soon(() -> stored().ahead() == 6);
    stop(feed);
    get(log().removeSubscription("other"));
    cluster.stop("a");
    cluster.start("a");
    cluster.awaitReady();
    consume(TWO);
    send(1);

    soon(() -> handled.contains(6L));
    assertThat(waits).hasValue(1);
  }

  private ConsumerFeed startOtherGroup() {
    AtomicInteger records = new AtomicInteger();
    ConsumerFeed feed = log().consume("other", TWO, record -> records.incrementAndGet());
    soon(() -> records.get() == sent);
    return feed;
  }

  @Test
  void shouldUseLevel17OnlyWhenMoreThan32KeysOfASliceWait() {
    IntStream.range(0, 33).forEach(down::add);
    send(IntStream.range(0, 32).toArray());
    send(40);
    ConsumerFeed feed = consume(TWO);
    soon(() -> stored() != null && stored().ahead() == sent);
    stop(feed);
    consume(TWO);
    send(40);
    soon(() -> stored().ahead() == sent);
    assertThat(cluster.node("a").usedFeatureLevel(TestCluster.LOG)).hasValue(16);

    send(32);

    soon(() -> stored().keyCount() == 33);
    assertThat(cluster.node("a").usedFeatureLevel(TestCluster.LOG)).hasValue(17);
  }

  /** Lets two records of each of 200 keys wait, and returns their offsets. */
  private List<Long> letManyKeysWait() {
    int[] keys = IntStream.range(0, 200).toArray();
    IntStream.of(keys).forEach(down::add);
    send(keys);
    send(200);
    send(keys);
    ConsumerFeed feed = consume(TWO);
    soon(() -> stored() != null && stored().ahead() == sent);
    assertThat(feed.status().state()).isEqualTo(State.ACTIVE);
    stop(feed);
    assertThat(handled).containsExactly(200L);
    handled.clear();
    return LongStream.range(0, sent).filter(offset -> offset != 200).boxed().toList();
  }

  @Test
  void shouldContinueTheWaitsOfManyKeysAndRepeatNothingAfterARestart() {
    List<Long> waiting = letManyKeysWait();
    cluster.stop("a");
    cluster.start("a");
    cluster.awaitReady();
    consume(TWO);
    send(200);

    soon(() -> handled.remove(401L));

    assertThat(waits).hasValue(200);
    recoverAndExpect(waiting.toArray(Long[]::new));
  }

  @Test
  void shouldRepeatNothingOfManyKeysWithANewSliceCount() {
    List<Long> waiting = letManyKeysWait();
    down.clear();

    consume(TWO.withSlices(3));

    awaitEnd();
    assertThat(handled).containsExactlyInAnyOrderElementsOf(waiting);
  }

  @Test
  void shouldBlockAtTheLogsLimitAndStillLetAFewKeysOfAnotherGroupWait() {
    cluster.stop("a");
    cluster.options = LogOptions.builder().maxPayloadBytes(976).maxBatchBytes(2_000).build();
    cluster.start("a");
    cluster.awaitReady();
    int limit = 100;
    IntStream.range(0, limit).forEach(down::add);
    IntStream.rangeClosed(0, limit).forEach(this::send);
    ConsumerFeed feed = consume(TWO);

    soon(() -> feed.status().state() == State.BLOCKED && stored().ahead() == limit);
    ConsumerFeed other = log().consume("other", TWO, this::check);
    soon(() -> other.status().state() == State.BLOCKED);

    assertThat(feed.status().problem())
        .contains(
            "no endpoint", "100 keys wait", "the log has reached its limit of 100 waiting keys");
    assertThat(other.status().problem()).contains("32 keys wait", "limit of 100 waiting keys");
    assertThat(handled).isEmpty();
    stop(other);
    get(log().removeSubscription("other"));
    down.remove(5);
    retryNow();
    soon(() -> handled.size() == 2 && feed.status().state() == State.ACTIVE);
    assertThat(handled).containsExactly(5L, (long) limit);
  }

  @Test
  void shouldKeepTheTotalOrderOfAGroupWithOneSlice() {
    send(0, 1);

    ConsumerFeed feed = consume(TWO.withSlices(1));

    soon(() -> feed.status().state() == State.BLOCKED);
    assertThat(feed.status().problem())
        .contains("the whole slice waits, because the group has only one slice: no endpoint");
    recoverAndExpect(0L, 1L);
  }

  @Test
  void shouldWriteDeadLettersAtTheFrontAndOfAKeyThatCatchesUp() {
    RaftLog dead = cluster.create("a", "dead");
    letOneKeyWait(TWO.withDeadLetters("dead").withAttempts(2));
    bad.addAll(List.of(2L, 5L));

    send(1, 1);
    soon(() -> handled.contains(6L));
    recoverAndExpect(6L, 0L, 4L);

    assertThat(get(dead.read(0, 10)).records())
        .map(record -> DeadLetter.header(record, DeadLetter.OFFSET).orElseThrow())
        .containsExactly("5", "2");
  }

  @Test
  void shouldRedeliverEverythingAfterASeek() {
    stop(letOneKeyWait(TWO));
    down.clear();

    get(log().seek("g", StartAt.earliest()));
    consume(TWO);

    awaitEnd();
    assertThat(handled).containsExactlyElementsOf(LongStream.range(0, 5).boxed().toList());
  }

  @Test
  void shouldSkipOnlyTheNextRecordOfAKeyOrOfTheFront() {
    ConsumerFeed feed = letOneKeyWait(TWO);
    bad.add(5L);
    send(1, 1);
    soon(() -> feed.status().blockedOffset().equals(OptionalLong.of(5)));

    assertThat(thrown(log().skip("g", 2))).isInstanceOf(IllegalStateException.class);
    assertThat(thrown(log().skip("g", 3))).isInstanceOf(IllegalStateException.class);
    get(log().skip("g", 5));
    soon(() -> stored().ahead() == 7);
    get(log().skip("g", 0));

    recoverAndExpect(6L, 2L, 4L);
  }

  @Test
  void shouldRepeatNothingWithANewSliceCount() {
    stop(letOneKeyWait(TWO));
    down.clear();

    consume(TWO.withSlices(3));

    awaitEnd();
    assertThat(handled).containsExactly(0L, 2L, 4L);
  }

  @Test
  void shouldHandleNewRecordsUnderANewSliceCountWithoutReadingTheOldOnes() {
    stop(letOneKeyWait(TWO));
    // A slice that began at the waiting record would now stop there.
    get(log().trimBefore(1));
    int healthy =
        IntStream.range(1, KEYS.size())
            .filter(key -> sliceOfFour(key) != sliceOfFour(0))
            .findFirst()
            .orElseThrow();
    send(healthy);

    consume(TWO.withSlices(4));

    soon(() -> handled.contains(5L));
    assertThat(handled).containsExactly(5L);
  }

  private static int sliceOfFour(int key) {
    return Slicing.sliceOf(StandardCharsets.UTF_8.encode(KEYS.get(key)), 0, 4);
  }

  @Test
  void shouldReportATrimmedWaitingRecordAndRepeatNothingAfterTheSkip() {
    ConsumerFeed feed = letOneKeyWait(TWO);
    get(log().trimBefore(1));
    down.clear();
    retryNow();
    soon(() -> feed.status().problem().contains("OffsetTrimmedException"));

    get(log().skip("g", 0));

    awaitEnd();
    assertThat(handled).containsExactly(2L, 4L);
  }

  @Test
  void shouldRepeatNothingWhenItSkipsTrimmedRecordsItself() {
    letOneKeyWait(TWO.withOnTrimmed(OnTrimmed.EARLIEST));

    get(log().trimBefore(1));

    recoverAndExpect(2L, 4L);
  }

  @Test
  void shouldRetryAKeyWhileTheNextRecordIsDelayed() {
    delay = Duration.ZERO;
    stop(letOneKeyWait(TWO));
    Duration age = Duration.ofSeconds(2);
    long dueMillis = System.currentTimeMillis() + age.toMillis();
    soon(() -> System.currentTimeMillis() > dueMillis);

    consume(TWO.withDelay(age));
    send(1);
    int before = waits.get();

    soon(() -> handled.contains(5L));
    assertThat(waits.get() - before).isGreaterThan(3);
  }
}
