package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.ElasticCluster.thrown;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.ConsumerStatus.State;
import io.raftlog.internal.handles.RecordFeed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link RaftLog#consume}, and seeking and skipping in a consumer group. */
@Execution(ExecutionMode.CONCURRENT)
class ConsumeContractTest {
  private static final ConsumeOptions QUICK =
      ConsumeOptions.DEFAULT.withBackoff(Duration.ofMillis(1), Duration.ofMillis(20));

  /** The lease outlasts every test, so only a graceful handover can reassign a slice. */
  private static final ConsumeOptions ORDERLY = QUICK.withLease(Duration.ofMinutes(5));

  private static final List<String> NODES = List.of("a", "b", "c");

  private final ElasticCluster cluster = ElasticCluster.calm();
  private final Queue<Long> handled = new ConcurrentLinkedQueue<>();
  private long appended;

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Appends records whose keys repeat every 50 offsets. */
  private void append(String node, int count) {
    List<Message> messages =
        LongStream.range(appended, appended + count)
            .mapToObj(offset -> Message.of(bytes("r")).withKey(bytes("k" + offset % 50)))
            .toList();
    get(cluster.log(node).appendMessages("p", appended, messages));
    appended += count;
  }

  private ConsumerFeed consume(String node, ConsumeOptions options, long... bad) {
    return cluster
        .log(node)
        .consume(
            "g",
            options,
            record -> {
              if (LongStream.of(bad).anyMatch(offset -> offset == record.offset())) {
                throw new IOException("secret");
              }
              handled.add(record.offset());
            });
  }

  private void awaitPosition(String node, long position) {
    soon(
        () ->
            cluster.log(node).subscriptions().stream()
                .anyMatch(status -> status.position() == position));
  }

  private static List<Long> range(long from, long to) {
    return LongStream.range(from, to).boxed().toList();
  }

  private void assertEachOnceAndKeysInOrder() {
    assertThat(handled.stream().sorted().toList()).isEqualTo(range(0, appended));
    assertThat(handled.stream().collect(Collectors.groupingBy(offset -> offset % 50)).values())
        .allSatisfy(ofKey -> assertThat(ofKey).isSorted());
  }

  @Test
  void shouldRunOnOneInstanceAndHandOverAtACloseOfItsFeedOrNode() {
    cluster.bootstrap("a", "b", "c");
    append("a", 10);
    ConsumerFeed first = consume("a", ORDERLY);
    awaitPosition("a", 10);
    ConsumerFeed second = consume("b", ORDERLY);
    soon(() -> cluster.log("c").consumers().size() == 2);
    append("a", 10);
    awaitPosition("a", 20);
    assertThat(second.status().state()).isEqualTo(State.STANDBY);

    first.close();
    get(first.stopped());
    append("a", 10);
    awaitPosition("a", 30);
    consume("c", ORDERLY);
    cluster.stop("b");
    append("a", 10);
    awaitPosition("a", 40);

    assertThat(handled).containsExactlyElementsOf(range(0, 40));
    assertThat(first.status())
        .returns(20L, ConsumerStatus::handled)
        .returns(State.STOPPED, ConsumerStatus::state);
    failure(second.ended(), NodeClosedException.class);
  }

  @Test
  void shouldNotWaitForTheLeaseOfALeaderThatClosedGracefully() {
    cluster.bootstrap("a", "b", "c");
    soon(() -> cluster.log("a").status().leader().isPresent());
    String leader = cluster.log("a").status().leader().orElseThrow().value();
    String other = leader.equals("a") ? "b" : "a";
    append(other, 10);
    consume(leader, ORDERLY);
    awaitPosition(other, 10);

    cluster.stop(leader);
    append(other, 10);
    consume(other, ORDERLY);

    awaitPosition(other, 20);
  }

  @Test
  void shouldNotWaitForTheLeaseOfALeaderThatClosedAfterItsLastConsumer() {
    cluster.bootstrap("a", "b", "c");
    soon(() -> cluster.log("a").status().leader().isPresent());
    String leader = cluster.log("a").status().leader().orElseThrow().value();
    String other = leader.equals("a") ? "b" : "a";
    append(other, 10);
    ConsumerFeed feed = consume(leader, ORDERLY);
    awaitPosition(other, 10);
    feed.close();
    append(other, 10);

    cluster.stop(leader);
    append(other, 10);
    consume(other, ORDERLY);

    awaitPosition(other, 30);
  }

  @Test
  void shouldRebalanceSlicesWhileRecordsFlow() {
    cluster.bootstrap("a", "b", "c");
    List<ConsumerFeed> feeds = new ArrayList<>();
    for (String node : NODES) {
      append("a", 2_000);
      feeds.add(consume(node, ORDERLY.withSlices(16)));
    }
    soon(() -> feeds.stream().allMatch(feed -> feed.status().slices().size() >= 5));
    append("a", 2_000);
    feeds.get(0).close();
    append("a", 2_000);

    awaitPosition("a", appended);
    assertEachOnceAndKeysInOrder();
    soon(() -> feeds.stream().skip(1).allMatch(feed -> feed.status().slices().size() == 8));
    assertThat(cluster.log("a").subscriptions())
        .containsExactly(new SubscriptionStatus("g", appended, 0));
    assertThat(thrown(cluster.log("a").subscription("g"))).hasMessageContaining("shared in slices");
  }

  @Test
  void shouldSpreadSimilarKeysOverAllSlices() {
    cluster.bootstrap("a");
    RaftLog log = cluster.log("a");
    get(
        log.appendMessages(
            "p",
            0,
            IntStream.rangeClosed('a', 'z')
                .mapToObj(letter -> Message.of(bytes("r")).withKey(new byte[] {(byte) letter}))
                .toList()));

    consume(
        "a",
        QUICK.withSlices(4).withBackoff(Duration.ofHours(1), Duration.ofHours(1)),
        LongStream.range(0, 26).toArray());

    // Each slice fails once, at its first record.
    soon(() -> log.consumers().stream().anyMatch(status -> status.failures() == 4));
  }

  @Test
  void shouldFailOverWhenTheOwnerIsPartitioned() {
    cluster.options = TestCluster.FAST;
    cluster.bootstrap("a", "b", "c");
    ConsumeOptions options = QUICK.withLease(Duration.ofSeconds(1));
    append("a", 5);
    ConsumerFeed cutOff = consume("a", options, 3);
    awaitPosition("b", 3);

    cluster.network.isolate(new NodeId("a"));
    consume("b", options);

    awaitPosition("b", 5);
    soon(() -> cutOff.status().slices().isEmpty());
    assertThat(handled).containsExactlyElementsOf(range(0, 5));
  }

  @Test
  void shouldReportABlockedRecordOnEveryNodeAndSkipOnlyThatRecord() {
    cluster.bootstrap("a", "b", "c");
    append("a", 3_000);
    consume("a", QUICK.withSlices(4), 7);
    soon(
        () ->
            handled.size() > 2_000
                && cluster.log("b").consumers().stream()
                    .anyMatch(status -> status.state() == State.BLOCKED));
    awaitPosition("b", 7);
    assertThat(cluster.log("a").consumers().get(0))
        .returns(OptionalLong.of(7), ConsumerStatus::blockedOffset)
        .extracting(ConsumerStatus::problem)
        .asString()
        .matches("java\\.io\\.IOException at \\S+\\(ConsumeContractTest\\.java:\\d+\\)");

    get(cluster.log("b").skip("g", 7));

    awaitPosition("b", 3_000);
    assertThat(Set.copyOf(handled)).hasSize(2_999).doesNotContain(7L);
    assertThat(thrown(cluster.log("b").skip("g", 7))).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void shouldSeekInBothDirectionsWhileARecordIsRetried() {
    cluster.bootstrap("a");
    append("a", 10);
    consume("a", QUICK.withBackoff(Duration.ofHours(1), Duration.ofHours(1)), 2);
    awaitPosition("a", 2);
    RaftLog log = cluster.log("a");

    assertThat(get(log.seek("g", StartAt.offset(8)))).isEqualTo(8);
    awaitPosition("a", 10);
    assertThat(get(log.seek("g", StartAt.earliest()))).isZero();
    awaitPosition("a", 2);
    assertThat(get(log.seek("g", StartAt.latest()))).isEqualTo(10);

    assertThat(handled).containsExactly(0L, 1L, 8L, 9L, 0L, 1L);
    failure(log.seek("g", StartAt.offset(11)), OffsetOutOfRangeException.class);
    assertThat(thrown(log.seek("typo", StartAt.earliest())))
        .hasMessageContaining("no subscription");
  }

  @Test
  void shouldRewindWithoutMovingABlockedSliceForwards() {
    cluster.bootstrap("a");
    append("a", 100);
    RaftLog log = cluster.log("a");
    ConsumerFeed blocked = consume("a", QUICK.withSlices(4), 2);
    long ofOtherSlices =
        get(log.read(0, 100)).records().stream()
            .filter(
                record ->
                    Batch.sliceOf(record, 4)
                        != Batch.sliceOf(get(log.read(2, 1)).records().get(0), 4))
            .count();
    soon(() -> handled.size() >= ofOtherSlices);
    blocked.close();
    get(blocked.stopped());
    List<Long> unhandled = range(0, 60).stream().filter(each -> !handled.contains(each)).toList();
    handled.clear();

    assertThat(get(log.rewind("g", StartAt.offset(60)))).isEqualTo(60);

    consume("a", QUICK.withSlices(4));
    awaitPosition("a", 100);
    assertThat(unhandled).contains(2L, 52L);
    assertThat(handled)
        .containsAll(unhandled)
        .containsAll(range(60, 100))
        .hasSize(unhandled.size() + 40);
    failure(log.rewind("g", StartAt.offset(101)), OffsetOutOfRangeException.class);
    assertThat(thrown(log.rewind("typo", StartAt.earliest())))
        .hasMessageContaining("no subscription");
  }

  @Test
  void shouldRewindARunningGroup() {
    cluster.bootstrap("a");
    append("a", 5);
    consume("a", ORDERLY);
    awaitPosition("a", 5);

    get(cluster.log("a").rewind("g", StartAt.offset(3)));

    soon(() -> handled.size() == 7);
    assertThat(handled).containsExactly(0L, 1L, 2L, 3L, 4L, 3L, 4L);
  }

  @Test
  void shouldNotHideALossByARewind() {
    cluster.bootstrap("a");
    append("a", 10);
    RaftLog log = cluster.log("a");
    get(log.subscription("g")).close();
    get(log.trimBefore(6));

    assertThat(get(log.rewind("g", StartAt.earliest()))).isEqualTo(6);

    assertThat(log.subscriptions()).map(SubscriptionStatus::position).containsExactly(0L);
  }

  @Test
  void shouldKeepTheCommittedOffsetAcrossASliceCountChangeAndARestart() {
    cluster.bootstrap("a");
    for (int slices : new int[] {1, 8, 3, 1}) {
      append("a", 100);
      consume("a", ORDERLY.withSlices(slices));
      awaitPosition("a", appended);
      cluster.stop("a");
      cluster.start("a");
    }

    assertEachOnceAndKeysInOrder();
  }

  @Test
  void shouldDuplicateNoRecordOrDeadLetterWhenTheSliceCountChanges() {
    cluster.bootstrap("a");
    RaftLog dead = cluster.create("a", "dead");
    append("a", 200);
    ConsumeOptions options = ORDERLY.withDeadLetters("dead").withRetryIf(failure -> false);
    ConsumerFeed old =
        cluster
            .log("a")
            .consume(
                "g",
                ORDERLY
                    .withSlices(4)
                    .withDeadLetters("dead")
                    .withAttempts(Integer.MAX_VALUE)
                    .withRetryIf(IOException.class::isInstance),
                record -> {
                  if (record.offset() == 3) {
                    throw new IOException("blocks its slice");
                  }
                  if (record.offset() >= 150) {
                    throw new IllegalStateException("becomes a dead letter");
                  }
                  handled.add(record.offset());
                });
    soon(() -> old.status().deadLetters() >= 20);
    old.close();
    get(old.stopped());

    consume("a", options.withSlices(7), LongStream.range(150, 200).toArray());

    awaitPosition("a", 200);
    assertThat(handled).containsExactlyInAnyOrderElementsOf(range(0, 150));
    assertThat(get(dead.read(0, 500)).records()).hasSize(50);
  }

  @Test
  void shouldMoveOnlyTheBadRecordOfABatchToTheDeadLetters() {
    Queue<Integer> failedSizes = new ConcurrentLinkedQueue<>();
    cluster.bootstrap("a");
    append("a", 100);
    ConsumerFeed feed =
        cluster
            .log("a")
            .consumeBatches(
                "g",
                QUICK.withSlices(2).withMaxBatch(10).withAttempts(2).withDeadLetters("dead"),
                batch -> {
                  assertThat(batch).hasSizeBetween(1, 10);
                  if (batch.stream().anyMatch(record -> record.offset() == 42)) {
                    failedSizes.add(batch.size());
                    throw new IOException("bad");
                  }
                  batch.forEach(record -> handled.add(record.offset()));
                });
    soon(() -> feed.status().problem().contains("dead letter log"));
    RaftLog dead = cluster.create("a", "dead");

    awaitPosition("a", 100);
    assertThat(handled).hasSize(99).doesNotHaveDuplicates().doesNotContain(42L);
    assertThat(get(dead.read(0)).records())
        .extracting(letter -> DeadLetter.header(letter, DeadLetter.OFFSET))
        .containsExactly(Optional.of("42"));
    soon(() -> dead.subscriptions().isEmpty() && feed.status().deadLetters() == 1);
    assertThat(failedSizes).filteredOn(size -> size == 1).hasSize(2);
    assertThat(feed.status().failures()).isEqualTo(failedSizes.size());
  }

  @Test
  void shouldGrowBatchesFromOneRecordAfterAFailure() {
    cluster.bootstrap("a");
    append("a", 63);
    Queue<Integer> sizes = new ConcurrentLinkedQueue<>();

    cluster
        .log("a")
        .consumeBatches(
            "g",
            QUICK,
            batch -> {
              sizes.add(batch.size());
              if (sizes.size() == 1) {
                throw new IOException("once");
              }
            });

    awaitPosition("a", 63);
    assertThat(sizes).containsExactly(63, 1, 2, 4, 8, 16, 32);
  }

  @Test
  void shouldNotRetryAFailureThatTheRetryPredicateRejects() {
    cluster.bootstrap("a");
    cluster.create("a", "dead");
    append("a", 3);

    ConsumerFeed feed =
        consume(
            "a",
            QUICK.withDeadLetters("dead").withRetryIf(failure -> !(failure instanceof IOException)),
            1);

    awaitPosition("a", 3);
    assertThat(feed.status().failures()).isEqualTo(1);
  }

  @Test
  void shouldBlockAtATrimmedRecordUntilASeek() {
    cluster.bootstrap("a");
    append("a", 10);
    get(cluster.log("a").subscription("g")).close();
    get(cluster.log("a").trimBefore(6));
    ConsumerFeed feed = consume("a", QUICK);
    soon(() -> feed.status().problem().contains("OffsetTrimmedException"));

    get(cluster.log("a").seek("g", StartAt.earliest()));

    awaitPosition("a", 10);
    assertThat(handled).containsExactlyElementsOf(range(6, 10));
  }

  @Test
  void shouldEndWithItsLog() {
    cluster.bootstrap("a");
    ConsumerFeed feed = cluster.create("a", "t").consume("g", record -> {});

    get(cluster.node("a").deleteLog("t"));

    assertThat(failure(feed.ended(), LogFailedException.class).reason())
        .isEqualTo(LogFailedException.Reason.LOG_DELETED);
    get(feed.stopped());
  }

  @Test
  void shouldRejectSlicesBeyondTheSubscriptionLimitUntilAGroupIsRemoved() {
    cluster.bootstrap("a");
    RaftLog log = cluster.log("a");
    ConsumeOptions wide = QUICK.withSlices(ConsumeOptions.MAX_SLICES);
    for (String name : NODES) {
      try (ConsumerFeed feed = log.consume(name, wide, record -> {})) {
        soon(() -> feed.status().state() == State.ACTIVE);
      }
    }
    failure(consume("a", wide).ended(), TooManySubscriptionsException.class);

    get(log.removeSubscription("b"));
    consume("a", wide);

    soon(
        () ->
            log.subscriptions().stream()
                .map(SubscriptionStatus::name)
                .toList()
                .equals(List.of("a", "c", "g")));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void shouldEndTheActiveAndIdleConsumersOfARemovedGroup(int slices) {
    cluster.bootstrap("a", "b", "c");
    append("a", 10);
    List<ConsumerFeed> feeds =
        NODES.stream().map(node -> consume(node, ORDERLY.withSlices(slices))).toList();
    feeds.forEach(feed -> get(feed.subscribed()));
    awaitPosition("a", 10);

    get(cluster.log("b").removeSubscription("g"));

    for (ConsumerFeed feed : feeds) {
      assertThat(failure(feed.ended(), SubscriptionFencedException.class))
          .hasMessageContainingAll("\"g\"", "was removed");
      get(feed.stopped());
    }
    assertThat(cluster.log("b").subscriptions()).isEmpty();
    assertEachOnceAndKeysInOrder();
    consume("a", ORDERLY.withSlices(slices));
    soon(() -> handled.size() == 20);
  }

  private void appendCopyFor(String group, String text) {
    String producer = "raftlog-replay-for-" + UUID.nameUUIDFromBytes(bytes(group)) + "-" + text;
    get(cluster.log("a").append(producer, 0, bytes(text)));
  }

  @Test
  void shouldDeliverTheCopiesForAGroupToReadsButNotToSubscribers() {
    cluster.bootstrap("a");
    RaftLog log = cluster.log("a");
    appendCopyFor("g", "first");
    append("a", 1);
    get(log.append("raftlog-replay-" + UUID.randomUUID(), 0, bytes("for all groups")));
    appendCopyFor("g", "last");

    Feed projection = log.subscribe(StartAt.earliest(), record -> handled.add(record.offset()));

    get(projection.caughtUp());
    assertThat(handled).containsExactly(1L, 2L);
    assertThat(get(log.read(3, 1)).records()).extracting(LogRecord::text).containsExactly("last");
    appendCopyFor("g", "alone");
    get(projection.caughtUp());
    append("a", 1);
    get(projection.caughtUp());
    assertThat(handled).containsExactly(1L, 2L, 5L);
  }

  @Test
  void shouldDeliverOnlyItsOwnCopiesToASubscriptionAndCommitPastTheOthers() {
    cluster.bootstrap("a");
    RaftLog log = cluster.log("a");
    appendCopyFor("other", "first");
    appendCopyFor("g", "own");
    appendCopyFor("other", "last");
    Subscription subscription = get(log.subscription("g"));
    var feed = new RecordFeed(log, record -> handled.add(record.offset()));

    subscription.records().subscribe(feed);

    get(feed.caughtUp());
    assertThat(handled).containsExactly(1L);
    assertThat(subscription.position()).isLessThan(2);
    get(subscription.commit(2));
    soon(() -> subscription.position() == 3);
    appendCopyFor("other", "alone");
    soon(() -> subscription.position() == 4);
    assertThat(handled).containsExactly(1L);
  }

  @Test
  void shouldRejectAGroupNamedLikeABookmarkOrARetentionHold() {
    cluster.bootstrap("a");
    RaftLog log = cluster.log("a");

    for (String name :
        List.of(
            "replay/tenant-7/january",
            "replay/@7/orders/mails",
            "replay-end/orders/mails",
            "dead-letters/orders/mails",
            "dead-letters-3/orders/mails")) {
      assertThatThrownBy(() -> log.consume(name, QUICK, record -> {}))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll(name, "reserved");
    }
    for (String name : List.of("replay", "replay/orders", "dead-letters", "dead-letters-retry")) {
      get(log.consume(name, QUICK, record -> {}).subscribed());
    }
  }

  @Test
  void shouldRejectCallsBeyondItsLimits() {
    cluster.bootstrap("a");
    RaftLog log = cluster.log("a");
    assertThatThrownBy(() -> QUICK.withSlices(257)).hasMessageContaining("from 1 to 256");
    assertThatThrownBy(() -> log.consume("n".repeat(241), QUICK.withSlices(2), record -> {}))
        .hasMessageContaining("at most 240");
    assertThatThrownBy(() -> consume("a", QUICK.withDeadLetters(log.id())))
        .hasMessageContaining("its own dead letters");
    IntStream.range(0, 1_000).forEach(i -> consume("a", QUICK));
    assertThatThrownBy(() -> consume("a", QUICK)).hasMessageContaining("1000 consumers");
  }
}
