package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A start at the latest record, or at the current time, delivers exactly the later records. */
@Tag("slow")
class StartContractTest {
  /** The calls that start with the next record. */
  enum Start {
    LATEST,
    NOW,
    GROUP
  }

  private final TestCluster cluster =
      TestCluster.started(3, TestCluster.calm().appendTimeout(Duration.ofSeconds(2)).build());
  private final String leader = cluster.awaitLeader();
  private final String follower = cluster.other(leader);
  private final List<String> received = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    cluster.close();
  }

  private void start(Start how, RaftLog log) {
    var unused =
        switch (how) {
          case LATEST -> log.subscribe(StartAt.latest(), this::receive);
          case NOW -> log.subscribe(StartAt.time(Instant.now()), this::receive);
          case GROUP ->
              log.consume("g", ConsumeOptions.DEFAULT.withStart(StartAt.latest()), this::receive);
        };
  }

  private void receive(LogRecord record) {
    received.add(record.text());
  }

  /** Appends on the leader, and returns in a later millisecond. */
  private void append(String text) {
    TestCluster.repeated(() -> cluster.log(leader).append(text, 0, Message.ofText(text)));
    long appended = System.currentTimeMillis();
    await().pollInterval(Duration.ofMillis(1)).until(() -> System.currentTimeMillis() > appended);
  }

  private void assertReceived(String... texts) {
    await().atMost(SOON).until(() -> received.contains(texts[texts.length - 1]));
    assertThat(received).containsExactly(texts);
  }

  @ParameterizedTest
  @EnumSource(Start.class)
  void shouldDeliverOnlyTheRecordsAfterTheCall(Start how) {
    append("old");

    start(how, cluster.log(follower));
    append("new");

    assertReceived("new");
  }

  @ParameterizedTest
  @EnumSource(Start.class)
  @OnClients.MembersOnly("a member serves no client before it has caught up")
  void shouldDeliverWhatOthersAppendWhileAWipedMemberCatchesUp(Start how) {
    append("old");
    cluster.stop(follower);
    cluster.wipe(follower);
    cluster.network.isolate(follower);

    start(how, cluster.start(follower).log(TestCluster.LOG));
    append("meanwhile");
    cluster.network.heal();
    get(cluster.log(follower).read(1, ReadOptions.DEFAULT.withWaitFor(SOON)));
    append("new");

    assertReceived("meanwhile", "new");
  }

  @Test
  void shouldNotSeekPastARecordOfTheSameMillisecond() {
    RaftLog log = cluster.log(leader);
    get(log.subscription("g", StartAt.earliest(), SubscribeOptions.DEFAULT));
    append("first");
    Instant stamped = Instant.ofEpochMilli(get(log.read(0, 1)).records().get(0).timestamp());

    assertThat(get(log.seek("g", StartAt.time(stamped.plusNanos(999_000))))).isZero();
  }
}
