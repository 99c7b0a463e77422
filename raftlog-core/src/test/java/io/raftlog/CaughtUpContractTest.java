package io.raftlog;

import static io.raftlog.MachineCluster.thrown;
import static io.raftlog.MachineCluster.until;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests {@link Feed#caughtUp} for subscribers and consumer groups. */
@Execution(ExecutionMode.CONCURRENT)
class CaughtUpContractTest {
  private final List<Long> seen = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> entered = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  private void see(LogRecord record) {
    seen.add(record.offset());
  }

  private void seeOnceReleased(LogRecord record) {
    entered.complete(null);
    get(released);
    see(record);
  }

  private static List<Feed> bothFeeds(RaftLog log) {
    return List.of(log.subscribe(StartAt.earliest(), record -> {}), log.consume("g", record -> {}));
  }

  @Test
  void shouldCatchUpWithAnEmptyLog() {
    try (TestCluster cluster = TestCluster.started(1)) {
      for (Feed feed : bothFeeds(cluster.log("n1"))) {
        assertThat(feed.caughtUp()).succeedsWithin(TestCluster.SOON);
      }
    }
  }

  @Test
  void shouldFailForAStartBeyondTheEndAndSucceedForOneAtTheEnd() {
    try (TestCluster cluster = TestCluster.started(1)) {
      RaftLog log = cluster.log("n1");
      get(log.append("p", 0, bytes("a")));
      for (int i = 0; i < 20; i++) {
        Feed beyond = log.subscribe(StartAt.offset(999), this::see);
        failure(beyond.caughtUp(), OffsetOutOfRangeException.class);
        get(log.subscribe(StartAt.offset(1), this::see).caughtUp());
      }
    }
  }

  @Test
  void shouldSeeEachAppendOfAnotherMember() {
    try (TestCluster cluster = TestCluster.started(3, TestCluster.CALM)) {
      String leader = cluster.awaitLeader();
      Feed feed = cluster.log(cluster.other(leader)).subscribe(StartAt.earliest(), this::see);
      for (int i = 0; i < 20; i++) {
        get(cluster.log(leader).append("p", i, bytes("a")));
        get(feed.caughtUp());
        assertThat(seen).hasSize(i + 1);
      }
    }
  }

  @Test
  void shouldWaitForTheCallbackAndSurviveACancellation() {
    try (TestCluster cluster = TestCluster.started(1)) {
      RaftLog log = cluster.log("n1");
      get(log.append("p", 0, bytes("a")));
      Feed feed = log.subscribe(StartAt.earliest(), this::seeOnceReleased);
      get(entered);
      CompletableFuture<Void> cancelled = feed.caughtUp();
      CompletableFuture<Integer> count = feed.caughtUp().thenApply(done -> seen.size());
      get(log.endOffset(Consistency.LINEARIZABLE));

      assertThat(cancelled.cancel(true)).isTrue();
      assertThat(count).isNotDone();
      released.complete(null);

      assertThat(get(count)).isEqualTo(1);
      assertThat(feed.ended()).isNotDone();
    }
  }

  @Test
  void shouldPassInternalRecordsAtTheEndOfTheLog() {
    try (MachineCluster cluster = new MachineCluster(1, TestCluster.fast(), StateOptions.DEFAULT)) {
      RaftLog log = cluster.nodes.log("n1");
      long offset = cluster.submit("n1", "a").offset();
      Feed waiting = log.subscribe(StartAt.earliest(), this::see);
      until(() -> !seen.isEmpty());
      get(cluster.on("n1").snapshot());

      get(waiting.caughtUp());
      bothFeeds(log).forEach(late -> get(late.caughtUp()));

      assertThat(get(log.endOffset(Consistency.LINEARIZABLE))).isGreaterThan(offset + 1);
      long next = cluster.submit("n1", "b").offset();
      get(waiting.caughtUp());
      assertThat(seen).containsExactly(offset, next);
    }
  }

  @Test
  @Tag("slow")
  void shouldWaitUntilEverySliceIsCommittedOnAnyInstance() {
    try (TestCluster cluster = TestCluster.started(3, TestCluster.CALM)) {
      ConsumeOptions options = ConsumeOptions.DEFAULT.withSlices(2);
      ConsumerFeed first = cluster.log("n1").consume("g", options, this::seeOnceReleased);
      ConsumerFeed second = cluster.log("n2").consume("g", options, this::seeOnceReleased);
      until(() -> first.status().slices().size() == 1 && second.status().slices().size() == 1);
      List<Message> messages = Collections.nCopies(3, Message.ofText("a").withTextKey("k"));
      get(cluster.log("n3").appendMessages("p", 0, messages));
      get(entered);

      List<CompletableFuture<Integer>> counts =
          List.of(
              first.caughtUp().thenApply(done -> seen.size()),
              second.caughtUp().thenApply(done -> seen.size()));
      until(
          () ->
              cluster
                  .node("n3")
                  .log(TestCluster.LOG)
                  .groups()
                  .get(0)
                  .committedOffsets()
                  .contains(3L));
      assertThat(counts).noneMatch(CompletableFuture::isDone);
      released.complete(null);

      assertThat(counts).allSatisfy(count -> assertThat(get(count)).isEqualTo(3));
    }
  }

  @Test
  void shouldFailPendingAndLaterCallsWhenTheFeedIsClosed() {
    try (TestCluster cluster = TestCluster.started(1)) {
      RaftLog log = cluster.log("n1");
      get(log.append("p", 0, bytes("a")));
      for (Feed feed :
          List.of(
              log.subscribe(StartAt.earliest(), this::seeOnceReleased),
              log.consume("g", this::seeOnceReleased))) {
        CompletableFuture<Void> pending = feed.caughtUp();

        feed.close();

        failure(pending, NodeClosedException.class);
        failure(feed.caughtUp(), NodeClosedException.class);
      }
      released.complete(null);
    }
  }

  @Test
  void shouldFailWithTheExceptionOfTheCallback() {
    try (TestCluster cluster = TestCluster.started(1)) {
      RaftLog log = cluster.log("n1");
      get(log.append("p", 0, bytes("a")));
      Feed feed =
          log.subscribe(
              StartAt.earliest(),
              record -> {
                throw new IllegalStateException("of the callback");
              });

      assertThat(thrown(feed.caughtUp())).hasMessageContaining("of the callback");
    }
  }

  @Test
  @Tag("slow")
  void shouldFailWithoutALeader() {
    try (TestCluster cluster = TestCluster.started(3)) {
      List<Feed> feeds = bothFeeds(cluster.log("n1"));
      feeds.forEach(feed -> get(feed.caughtUp()));
      cluster.network.isolate("n2");
      cluster.network.isolate("n3");

      List<CompletableFuture<Void>> calls = feeds.stream().map(Feed::caughtUp).toList();

      calls.forEach(call -> failure(call, NoLeaderException.class));
      assertThat(feeds).noneMatch(feed -> feed.ended().isDone());
    }
  }

  @Test
  void shouldRejectAFeedWithoutRecords() {
    try (TestCluster cluster = TestCluster.started(1)) {
      assertThat(thrown(cluster.log("n1").watchStatus(status -> {}).caughtUp()))
          .isInstanceOf(UnsupportedOperationException.class);
    }
  }
}
