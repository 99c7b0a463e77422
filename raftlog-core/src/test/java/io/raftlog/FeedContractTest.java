package io.raftlog;

import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static io.raftlog.TrimmedCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests record and status listeners, and that nodes agree on the formation id and end offset. */
class FeedContractTest {
  private final TestCluster cluster = TestCluster.started(3, TestCluster.CALM);
  private final RaftLog log = cluster.log("n1");

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldDeliverRecordsUntilClosed() {
    List<Long> seen = new CopyOnWriteArrayList<>();
    Feed feed = log.subscribe(StartAt.earliest(), record -> seen.add(record.offset()));
    get(log.appendMessages("p", 0, List.of(Message.ofText("a"), Message.ofText("b"))));
    until(() -> seen.size() == 2);

    feed.close();
    get(log.append("p", 2, bytes("c")));

    assertThat(feed.ended()).isCompleted();
    assertThat(seen).containsExactly(0L, 1L);
  }

  @Test
  void shouldShowWhyAFeedHasEnded() {
    get(log.append("p", 0, bytes("a")));
    Consumer<Object> throwing =
        any -> {
          throw new BackpressureException("of the listener");
        };

    failure(log.subscribe(StartAt.earliest(), throwing).ended(), BackpressureException.class);
    failure(log.watchStatus(throwing).ended(), BackpressureException.class);
    failure(log.subscribe(StartAt.offset(9), throwing).ended(), OffsetOutOfRangeException.class);
  }

  @Test
  void shouldNotifyOfANewLeaderAndOfTheClose() {
    String leader = cluster.awaitLeader();
    String follower = cluster.other(leader);
    RaftLog watched = cluster.log(follower);
    List<LogStatus> seen = new CopyOnWriteArrayList<>();
    Feed feed = watched.watchStatus(seen::add);
    until(() -> !seen.isEmpty());

    cluster.stop(leader);
    NodeId next = new NodeId(cluster.awaitLeader());
    cluster.stop(follower);

    failure(feed.ended(), NodeClosedException.class);
    assertThat(seen).anySatisfy(status -> assertThat(status.leader()).contains(next));
    assertThat(seen).extracting(LogStatus::term).isSorted();
    assertThat(seen).extracting(LogStatus::role).endsWith(LogStatus.Role.CLOSED);
    failure(watched.watchStatus(status -> {}).ended(), NodeClosedException.class);
  }

  @Test
  void shouldShowTheSameEndAndFormationOnAllNodes() {
    get(log.append("p", 0, bytes("a")));

    for (String id : cluster.running()) {
      assertThat(get(cluster.log(id).endOffset(Consistency.LINEARIZABLE))).isOne();
      assertThat(get(cluster.log(id).endOffset(Consistency.LOCAL))).isOne();
      assertThat(cluster.log(id).status().formationId())
          .isPresent()
          .isEqualTo(log.status().formationId());
    }
  }

  @Test
  void shouldCallBackWithTheClassLoaderOfTheThreadThatStartedTheInstance() throws Exception {
    get(log.append("p", 0, bytes("a")));
    CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
    Thread caller =
        new Thread(
            () ->
                log.subscribe(
                    StartAt.earliest(),
                    record -> seen.complete(Thread.currentThread().getContextClassLoader())));
    caller.setContextClassLoader(new ClassLoader(null) {});

    caller.start();

    assertThat(get(seen)).isSameAs(Thread.currentThread().getContextClassLoader());
    caller.join();
  }
}
