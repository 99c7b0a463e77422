package io.raftlog;

import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static io.raftlog.TrimmedCluster.RECORD_BYTES;
import static io.raftlog.TrimmedCluster.payload;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests explicit trims and retention policies, and their effect on readers. */
class RetentionContractTest {
  @Test
  void shouldTrimOnAllNodesAndStillDetectDuplicatesAfterARestart() {
    try (TrimmedCluster cluster = new TrimmedCluster(3, Retention.FOREVER)) {
      cluster.append(cluster.leader(), 100);

      assertThat(get(cluster.nodes.log(cluster.follower()).trimBefore(90))).isEqualTo(90);

      cluster.assertAllBeginAt(90);
      cluster.awaitStored(cluster.nodes.running(), 10);
      cluster.restartAll();
      cluster.assertAllBeginAt(90);
      assertThat(get(cluster.leader().append("p", 3, payload(3))).outcome())
          .isEqualTo(AppendResult.Outcome.DUPLICATE);
      assertThat(get(cluster.leader().trimBefore(5))).isEqualTo(90);
      failure(cluster.leader().trimBefore(101), OffsetOutOfRangeException.class);
    }
  }

  @Test
  void shouldTrimForTheFirstTimeAfterTheLeaderHasGone() {
    try (TrimmedCluster cluster = new TrimmedCluster(3, Retention.FOREVER)) {
      cluster.append(cluster.leader(), 10);
      cluster.nodes.stop(cluster.nodes.awaitLeader());

      get(cluster.leader().trimBefore(10));

      cluster.assertAllBeginAt(10);
    }
  }

  @Test
  void shouldApplyANewRetentionToOldRecordsAndRememberIt() {
    try (TrimmedCluster cluster = new TrimmedCluster(1, Retention.FOREVER)) {
      cluster.append(cluster.leader(), 300);
      cluster.restartAll();
      long entryBytes = cluster.nodes.stored("n1").entries().get(1).bytes().remaining();
      Retention retention = Retention.ofMinBytes(10 * entryBytes);

      get(cluster.leader().changeRetention(retention));

      cluster.assertAllBeginAt(290);
      cluster.awaitStored(List.of("n1"), 10);
      cluster.restartAll();
      assertThat(cluster.leader().retention()).isEqualTo(retention);
    }
  }

  @Test
  void shouldTrimAnIdleLogByAge() {
    try (TrimmedCluster cluster = new TrimmedCluster(1, Retention.ofAge(Duration.ofMillis(700)))) {
      long before = System.nanoTime();
      cluster.append(cluster.leader(), 5);

      cluster.assertAllBeginAt(5);

      assertThat(Duration.ofNanos(System.nanoTime() - before))
          .isGreaterThan(Duration.ofMillis(700));
    }
  }

  @Test
  void shouldRetainUnprocessedRecordsUpToHeldBytes() {
    try (TrimmedCluster cluster = new TrimmedCluster(1, Retention.FOREVER)) {
      RaftLog log = cluster.leader();
      get(log.changeRetention(Retention.NEEDED));
      Subscription billing = get(log.subscription("billing"));
      cluster.append(log, 50);
      get(billing.commit(20));
      cluster.assertAllBeginAt(20);

      get(log.changeRetention(Retention.NEEDED.withHeldBytes(5 * RECORD_BYTES)));

      cluster.assertAllBeginAt(45);
      Collector late = new Collector();
      billing.records().subscribe(late);
      assertThat(late.awaitError(OffsetTrimmedException.class).requestedOffset()).isEqualTo(20);
    }
  }

  @Test
  void shouldReportAGapUnlessTheSubscriberAskedForTheEarliestRecord() {
    try (TrimmedCluster cluster = new TrimmedCluster(1, Retention.FOREVER)) {
      RaftLog log = cluster.leader();
      cluster.append(log, 10);
      Collector earliest = new Collector(0);
      log.subscribe(StartAt.earliest()).subscribe(earliest);
      List<String> gaps = new CopyOnWriteArrayList<>();
      SubscribeOptions skipping =
          SubscribeOptions.DEFAULT
              .withOnTrimmed(OnTrimmed.EARLIEST)
              .withGapListener((from, to) -> gaps.add(from + "-" + to));

      get(log.trimBefore(7));

      earliest.subscription.request(10);
      earliest.awaitCount(3);
      Collector fromTwo = new Collector();
      log.subscribe(StartAt.offset(2), skipping).subscribe(fromTwo);
      fromTwo.awaitCount(3);
      assertThat(gaps).containsExactly("2-7");
    }
  }

  @Test
  void shouldNotStopWhenATrimOvertakesARead() {
    try (TrimmedCluster cluster = new TrimmedCluster(1, Retention.FOREVER)) {
      RaftLog log = cluster.leader();
      cluster.append(log, 50);
      CountDownLatch gate = cluster.nodes.gate();
      cluster.nodes.stored("n1").gateReads(gate);
      CompletableFuture<ReadResult> read = log.read(3);
      CompletableFuture<Long> search = log.offsetAt(Instant.EPOCH);

      get(log.trimBefore(45));
      cluster.awaitStored(List.of("n1"), 5);
      gate.countDown();

      failure(read, OffsetTrimmedException.class);
      assertThat(get(search)).isEqualTo(45);
      cluster.append(log, 1);
    }
  }
}
