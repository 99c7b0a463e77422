package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.ConsumerStatus.State;
import io.raftlog.internal.shared.ConsumerInternals;
import io.raftlog.internal.shared.StoreBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A consumer group waits, hands over and pauses without losing a record. */
class GroupProgressContractTest {
  private static final ConsumeOptions QUICK =
      ConsumeOptions.DEFAULT
          .withBackoff(Duration.ofMillis(1), Duration.ofMillis(20))
          .withLease(Duration.ofMinutes(1));

  private final ElasticCluster cluster = ElasticCluster.calm();
  private final Queue<Long> handled = new ConcurrentLinkedQueue<>();

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftLog logWith(int records) {
    cluster.bootstrap("a");
    RaftLog log = cluster.log("a");
    get(log.appendMessages("p", 0, Collections.nCopies(records, Message.of(new byte[2_000]))));
    return log;
  }

  private void handle(LogRecord record) {
    handled.add(record.offset());
  }

  @Test
  void shouldWaitOutAnOutageWithoutSplittingTheBatchOrUsingAnAttempt() {
    RaftLog log = logWith(5);
    RaftLog dead = cluster.create("a", "dead");
    AtomicBoolean isDown = new AtomicBoolean(true);
    Queue<Integer> sizes = new ConcurrentLinkedQueue<>();
    ConsumerFeed feed =
        log.consumeBatches(
            "g",
            QUICK.withDeadLetters("dead").withAttempts(1),
            batch -> {
              sizes.add(batch.size());
              if (isDown.get()) {
                throw new IOException(new RetryLaterException("no database", Duration.ZERO));
              }
            });
    soon(() -> sizes.size() > 5);

    assertThat(feed.status())
        .returns(State.BLOCKED, ConsumerStatus::state)
        .returns(OptionalLong.empty(), ConsumerStatus::blockedOffset)
        .returns("retry later at offset 0: no database", ConsumerStatus::problem);
    isDown.set(false);
    soon(() -> feed.status().handled() == 5 && feed.status().state() == State.ACTIVE);
    assertThat(sizes).containsOnly(5);
    assertThat(dead.status().endOffset()).isZero();
  }

  @Test
  void shouldNameTheSizeOfAPostponedBatchThatBlocks() {
    ConsumerFeed feed =
        logWith(20)
            .consumeBatches(
                "g",
                QUICK,
                batch -> {
                  throw new RetryLaterException("too busy" + ".".repeat(500), Duration.ofHours(1));
                });

    soon(() -> feed.status().state() == State.BLOCKED);

    assertThat(feed.status().problem())
        .contains(
            "too busy", "has 20 records", "withMaxBatch (maxBatch in Spring)", "waiting until");
  }

  @Test
  void shouldDeliverNoRecordBeforeItsDelay() {
    RaftLog log = logWith(2);
    Queue<Long> ages = new ConcurrentLinkedQueue<>();

    log.consume(
        "g",
        QUICK.withDelay(Duration.ofMillis(500)),
        record -> ages.add(System.currentTimeMillis() - record.timestamp()));
    get(log.append("p", 2, new byte[1]));

    soon(() -> ages.size() == 3);
    assertThat(ages).allMatch(age -> age >= 500);
  }

  @Test
  void shouldNameTheSliceOfABatch() {
    Queue<String> seen = new ConcurrentLinkedQueue<>();

    logWith(6)
        .consumeBatches(
            "g",
            QUICK.withSlices(2).withMaxBatch(2),
            records -> {
              Batch batch = Batch.of(records);
              seen.add("%s/%s from %s".formatted(batch.slice(), batch.slices(), batch.from()));
            });

    soon(() -> seen.size() == 4);
    assertThat(seen)
        .containsExactlyInAnyOrder("0/2 from 0", "0/2 from 3", "1/2 from 0", "1/2 from 4");
  }

  @Test
  void shouldStayPausedAcrossARestartUntilResumed() {
    RaftLog log = logWith(2);
    ConsumerFeed feed = log.consume("g", QUICK.withSlices(2), this::handle);
    soon(() -> handled.size() == 2);

    get(log.pause("g"));
    soon(() -> feed.status().state() == State.STANDBY);
    get(log.append("p", 2, new byte[1]));
    cluster.stop("a");
    cluster.start("a");
    RaftLog restarted = cluster.log("a");
    get(restarted.consume("g", QUICK.withSlices(2), this::handle).subscribed());

    assertThat(restarted.groups()).containsExactly(GroupStatus.of("g", true, List.of(2L, 2L)));
    get(restarted.resume("g"));
    soon(() -> handled.size() >= 3);
    assertThat(handled).containsExactlyInAnyOrder(0L, 1L, 2L);
  }

  @Test
  void shouldEndARequestedWaitWhenTheGroupIsResumed() {
    RaftLog log = logWith(1);
    ConsumerFeed feed = consumeUntilItWaits(log);
    assertThat(feed.status().problem())
        .contains("no database", "waiting until 2", "pause and resume");

    get(log.pause("g"));
    get(log.resume("g"));

    soon(() -> handled.size() == 1 && feed.status().problem().isEmpty());
  }

  @Test
  void shouldEndARequestedWaitWhileNoConsumerRuns() {
    RaftLog log = logWith(1);
    ConsumerFeed feed = consumeUntilItWaits(log);
    feed.close();
    get(feed.stopped());

    get(log.pause("g"));
    get(log.resume("g"));

    log.consume("g", QUICK, this::handle);
    soon(() -> handled.size() == 1);
  }

  @Test
  void shouldKeepARequestedWaitAcrossAHandover() {
    RaftLog log = logWith(1);
    ConsumerFeed first = consumeUntilItWaits(log);
    first.close();
    get(first.stopped());
    get(log.resume("g"));

    ConsumerFeed second = log.consume("g", QUICK, this::handle);

    soon(() -> second.status().problem().contains("waiting until"));
    assertThat(handled).isEmpty();
  }

  @Test
  void shouldEndTheWaitOfAnUnfitInstanceWhenTheGroupIsResumed() {
    RaftLog log = logWith(1);
    AtomicBoolean isFirst = new AtomicBoolean(true);
    ConsumerFeed feed =
        log.consume(
            "g",
            QUICK,
            record -> {
              if (isFirst.getAndSet(false)) {
                throw new UnfitInstanceException("no connection", Duration.ofHours(1), null);
              }
              handle(record);
            });
    soon(() -> feed.status().problem().contains("no connection"));
    assertThat(feed.status().problem()).contains("waiting until 2", "pause and resume");

    get(log.pause("g"));
    get(log.resume("g"));

    soon(() -> handled.size() == 1);
  }

  @Test
  void shouldEndAWaitThatWasNotYetStoredWhenTheGroupWasResumed() {
    RaftLog log = logWith(1);
    AtomicBoolean isFirst = new AtomicBoolean(true);
    log.consume(
        "g",
        QUICK,
        record -> {
          if (isFirst.getAndSet(false)) {
            get(log.pause("g"));
            get(log.resume("g"));
            throw new RetryLaterException("no database", Duration.ofHours(1));
          }
          handle(record);
        });

    soon(() -> handled.size() == 1);
  }

  /** Starts a consumer whose first call requests a wait of an hour, with a long reason. */
  private ConsumerFeed consumeUntilItWaits(RaftLog log) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    ConsumerFeed feed =
        log.consume(
            "g",
            QUICK,
            record -> {
              if (isFirst.getAndSet(false)) {
                throw new RetryLaterException("no database" + ".".repeat(500), Duration.ofHours(1));
              }
              handle(record);
            });
    soon(() -> feed.status().problem().contains("waiting until"));
    return feed;
  }

  @Test
  void shouldInterruptAHungHandlerAndHandItsSliceOver() {
    RaftLog log = logWith(2);
    AtomicBoolean wasInterrupted = new AtomicBoolean();
    ConsumerFeed hung =
        log.consume(
            "g",
            QUICK.withHandlerTimeout(Duration.ofMillis(200)),
            record -> {
              try {
                new CountDownLatch(1).await();
              } finally {
                wasInterrupted.set(true);
              }
            });
    soon(wasInterrupted::get);

    log.consume("g", QUICK, this::handle);

    soon(() -> handled.size() == 2);
    assertThat(hung.status().state()).isEqualTo(State.STANDBY);
    assertThat(hung.status().problem()).contains("timeout");
  }

  @Test
  void shouldBlockWithoutNewAttemptsWhenTheDeadLetterIsTooLarge() {
    cluster.bootstrap("a");
    RaftLog log = cluster.log("a");
    get(log.appendMessages("p", 0, Collections.nCopies(2, Message.of(new byte[20_000]))));
    RaftLog dead =
        get(cluster.node("a").createLog("dead", TestCluster.fast().maxPayloadBytes(1_000).build()));
    ConsumerFeed feed =
        log.consume(
            "g",
            QUICK.withDeadLetters("dead").withAttempts(2),
            record -> {
              if (record.offset() == 0) {
                throw new IOException();
              }
            });
    soon(() -> feed.status().problem().contains("cannot write the dead letter"));
    assertThat(feed.status())
        .returns(State.BLOCKED, ConsumerStatus::state)
        .returns(OptionalLong.of(0), ConsumerStatus::blockedOffset);

    get(log.skip("g", 0));

    soon(() -> feed.status().handled() == 1 && dead.subscriptions().isEmpty());
    assertThat(feed.status().failures()).isEqualTo(2);
  }

  @Test
  void shouldPassTheAttemptsOnToTheNextOwner() {
    RaftLog log = logWith(1);
    cluster.create("a", "dead");
    ConsumeOptions options = QUICK.withDeadLetters("dead").withAttempts(3);
    ConsumeHandler<LogRecord> failing =
        record -> {
          throw new IOException();
        };
    try (ConsumerFeed first =
        log.consume("g", options.withBackoff(Duration.ofHours(1), Duration.ofHours(1)), failing)) {
      soon(() -> first.status().failures() == 1);
    }

    ConsumerFeed second = log.consume("g", options, failing);

    soon(() -> second.status().deadLetters() == 1);
    assertThat(second.status().failures()).isEqualTo(2);
  }

  @Test
  void shouldContinueABackoffOnTheNextOwner() {
    RaftLog log = logWith(1);
    ConsumeOptions options = QUICK.withBackoff(Duration.ofSeconds(1), Duration.ofSeconds(1));
    List<Long> calls = new CopyOnWriteArrayList<>();
    ConsumeHandler<LogRecord> failing =
        record -> {
          calls.add(System.nanoTime());
          throw new IOException();
        };

    while (calls.size() < 2) {
      ConsumerFeed feed = log.consume("g", options, failing);
      soon(() -> feed.status().blockedOffset().isPresent());
      feed.close();
      get(feed.stopped());
    }

    assertThat(Duration.ofNanos(calls.get(1) - calls.get(0))).isGreaterThan(Duration.ofSeconds(1));
  }

  @Test
  void shouldMoveTheSlicesOfAnInstanceThatCannotHandleRecords() {
    RaftLog log = logWith(2);
    ConsumerFeed unfit =
        log.consume(
            "g",
            QUICK,
            record -> {
              throw new UnfitInstanceException("no connection", Duration.ofHours(1), null);
            });
    soon(() -> unfit.status().state() == State.BLOCKED);
    assertThat(unfit.status().problemKind()).isEqualTo(ProblemKind.INSTANCE);

    log.consume("g", QUICK, this::handle);

    soon(() -> handled.size() == 2 && unfit.status().state() == State.STANDBY);
    assertThat(unfit.status().problem()).contains("no connection");
    assertThat(unfit.status().failures()).isZero();
  }

  @Test
  void shouldGiveAllSlicesToTheFirstInstanceThatRecoversFromAnOutage() {
    RaftLog log = logWith(4);
    AtomicBoolean isDown = new AtomicBoolean(true);
    UnfitInstanceException outage = new UnfitInstanceException("down", Duration.ZERO, null);
    ConsumerFeed broken =
        log.consume(
            "g",
            QUICK.withSlices(2),
            record -> {
              throw outage;
            });
    ConsumerFeed recovering =
        log.consume(
            "g",
            QUICK.withSlices(2),
            record -> {
              if (isDown.get()) {
                throw outage;
              }
            });
    soon(
        () ->
            Stream.of(broken.status(), recovering.status())
                .allMatch(each -> each.state() == State.BLOCKED && each.slices().size() == 1));

    isDown.set(false);

    await().atMost(Duration.ofSeconds(15)).until(() -> recovering.status().handled() == 4);
  }

  @Test
  void shouldShowAReportedProblemUntilItIsCleared() {
    ConsumerFeed feed = logWith(1).consume("g", QUICK, this::handle);

    ConsumerInternals.of(feed)
        .setProblem(new RetryLaterException("the relay is stuck", Duration.ZERO));

    soon(() -> feed.status().state() == State.BLOCKED && handled.size() == 1);
    assertThat(feed.status().problemKind()).isEqualTo(ProblemKind.ENVIRONMENT);
    ConsumerInternals.of(feed).setProblem(null);
    soon(() -> feed.status().problemKind() == ProblemKind.NONE);
  }

  @Test
  void shouldReportThatADelayedGroupIsWaiting() {
    ConsumerFeed feed = logWith(1).consume("g", QUICK.withDelay(Duration.ofHours(1)), this::handle);

    soon(() -> feed.status().problemKind() == ProblemKind.DELAYED);

    assertThat(feed.status().state()).isEqualTo(State.ACTIVE);
  }

  @Test
  void shouldKeepAHandlersWarningOnStandby() {
    RaftLog log = logWith(1);
    ConsumerFeed feed = log.consumeBatches("g", QUICK, batch -> StoreBatch.of(batch).warn("look"));
    soon(() -> feed.status().handled() == 1);

    get(log.pause("g"));

    soon(() -> feed.status().state() == State.STANDBY);
    assertThat(feed.status().problemKind()).isEqualTo(ProblemKind.WARNING);
  }

  @Test
  void shouldNameTheRootCauseAndTheInstanceInADeadLetter() {
    RaftLog log = logWith(1);
    RaftLog dead = cluster.create("a", "dead");

    log.consume(
        "g",
        QUICK.withDeadLetters("dead").withAttempts(1),
        record -> {
          throw new IllegalStateException("outer", new IOException("inner"));
        });

    soon(() -> dead.status().endOffset() == 1);
    LogRecord letter = get(dead.read(0, 1)).records().get(0);
    assertThat(DeadLetter.header(letter, DeadLetter.ROOT_CAUSE))
        .hasValue("java.io.IOException: inner");
    assertThat(DeadLetter.header(letter, DeadLetter.INSTANCE)).hasValue("a");
    assertThat(DeadLetter.header(letter, "raftlog-frame").orElseThrow())
        .contains("(GroupProgressContractTest.java:");
  }

  @Test
  void shouldSpreadGroupsWithOneSliceOverTheInstances() {
    cluster.bootstrap("a", "b");
    List<ConsumerFeed> first =
        IntStream.range(0, 12)
            .mapToObj(i -> cluster.log("a").consume("g" + i, QUICK, this::handle))
            .toList();
    soon(() -> active(first) == 12);

    List<ConsumerFeed> second =
        IntStream.range(0, 12)
            .mapToObj(i -> cluster.log("b").consume("g" + i, QUICK, this::handle))
            .toList();

    soon(() -> active(first) >= 5 && active(second) >= 5);
  }

  private static long active(List<ConsumerFeed> feeds) {
    return feeds.stream().filter(feed -> feed.status().state() == State.ACTIVE).count();
  }
}
