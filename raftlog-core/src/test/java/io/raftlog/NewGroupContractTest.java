package io.raftlog;

import static io.raftlog.ElasticCluster.soon;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group receives every record that an instance appends after its {@code consume} call. */
@Tag("slow")
class NewGroupContractTest {
  private static final ConsumeOptions LATEST = ConsumeOptions.DEFAULT.withStart(StartAt.latest());

  private final Queue<String> handled = new ConcurrentLinkedQueue<>();

  private void handle(LogRecord record) {
    handled.add(new String(record.payloadBytes(), UTF_8));
  }

  @Test
  void shouldDeliverTheNextAppendsInOrderAndNoEarlierRecord() {
    try (TestCluster cluster = TestCluster.started(3, TestCluster.CALM)) {
      RaftLog log = cluster.log(cluster.other(cluster.awaitLeader()));
      Producer producer = get(log.producer("registered"));
      get(producer.append(bytes("old")));

      ConsumerFeed feed = log.consume("g", LATEST, this::handle);
      byte[] reused = bytes("a");
      var unused = producer.append(reused);
      reused[0] = 'b';
      get(log.append("plain", 0, reused));

      assertThat(feed.subscribed()).isCompleted();
      soon(() -> handled.size() >= 2);
      assertThat(handled).containsExactly("a", "b");
    }
  }

  @Test
  void shouldKeepRecordsWhileTheDeadLetterLogIsMissing() {
    try (TestCluster cluster =
        TestCluster.started(1, TestCluster.fast().retention(Retention.NEEDED).build())) {
      RaftLog log = cluster.log("n1");

      log.consume("g", LATEST.withSlices(4).withDeadLetters("failed"), this::handle);
      get(log.append("p", 0, bytes("a")));

      assertThat(log.subscriptions()).containsExactly(new SubscriptionStatus("g", 0, 1));
      get(cluster.node("n1").createLog("failed", TestCluster.FAST));
      soon(() -> handled.contains("a"));
    }
  }

  @Test
  void shouldFailTheFeedAndReleaseAppendsWhenTheSubscriptionIsRejected() {
    try (TestCluster cluster = TestCluster.started(1)) {
      RaftLog log = cluster.log("n1");

      ConsumerFeed feed = log.consume("g", LATEST.withStart(StartAt.offset(99)), this::handle);

      assertThat(get(log.append("p", 0, bytes("a"))).offset()).isZero();
      failure(feed.subscribed(), OffsetOutOfRangeException.class);
      failure(feed.ended(), OffsetOutOfRangeException.class);
      get(feed.stopped());
      assertThat(feed.status().problem()).contains("OffsetOutOfRangeException");
    }
  }

  @Test
  @OnClients.MembersOnly("a client learns a log's limits only when the log has a leader")
  void shouldLimitAndTimeOutHeldAppendsUntilThereIsALeader() {
    LogOptions options =
        TestCluster.fast().appendTimeout(Duration.ofSeconds(1)).maxInFlightAppends(1).build();
    try (TestCluster cluster = TestCluster.of(3, options)) {
      RaftLog log = cluster.start("n1").log(TestCluster.LOG);
      log.consume("g", LATEST, this::handle);

      CompletableFuture<AppendResult> held = log.append("p", 0, bytes("a"));
      failure(log.append("p", 1, bytes("b")), BackpressureException.class);
      failure(held, NoLeaderException.class);
      CompletableFuture<AppendResult> abandoned = log.append("p", 0, bytes("a"));
      cluster.stop("n1");

      assertThat(Failure.of(ElasticCluster.thrown(abandoned)).effect())
          .isEqualTo(Failure.Effect.NONE);
    }
  }

  @Test
  void shouldMoveOnlyTheOvertakenSliceWhenTrimmedRecordsAreSkipped() {
    try (TestCluster cluster = TestCluster.started(1)) {
      RaftLog log = cluster.log("n1");
      ConsumerFeed feed =
          log.consume(
              "g",
              LATEST.withSlices(2).withBackoff(Duration.ofMillis(1), Duration.ofMillis(20)),
              record -> {
                if (record.offset() == 0) {
                  throw new IOException();
                }
                handle(record);
              });
      get(
          log.appendMessages(
              "p",
              0,
              IntStream.range(0, 8).mapToObj(i -> bytes("" + i)).map(Message::of).toList()));
      soon(() -> handled.size() == 4);
      feed.close();
      get(feed.stopped());
      get(log.trimBefore(4));
      ConsumerFeed next = log.consume("g", LATEST.withSlices(2), this::handle);
      soon(() -> next.status().blockedOffset().isPresent());

      get(log.skip("g", 0));

      soon(() -> log.subscriptions().get(0).lag() == 0);
      assertThat(handled).containsExactly("1", "3", "5", "7", "4", "6");
    }
  }

  @Test
  void shouldDeliverACommandThatFollowsConsume() {
    try (TestCluster cluster = TestCluster.started(3, TestCluster.CALM)) {
      cluster
          .members()
          .forEach(
              id -> cluster.node(id).replicated(TestCluster.LOG, () -> new Ledger(step -> {})));
      RaftLogs instance = cluster.instance(cluster.other(cluster.awaitLeader()));
      get(instance.commands(TestCluster.LOG).submit(bytes("old")));

      instance.log(TestCluster.LOG).consume("g", LATEST, this::handle);
      get(instance.commands(TestCluster.LOG).submit(bytes("new")));

      soon(() -> !handled.isEmpty());
      assertThat(handled).containsExactly("new");
    }
  }

  @Test
  void shouldDeliverToManySlicedGroupsThatAreCreatedConcurrently() {
    try (TestCluster cluster = TestCluster.started(3, TestCluster.CALM)) {
      RaftLog log = cluster.log("n1");
      IntStream.range(0, 30).forEach(i -> log.consume("g" + i, LATEST.withSlices(4), this::handle));

      get(log.append("p", 0, bytes("a")));

      soon(() -> handled.size() >= 30);
    }
  }
}
