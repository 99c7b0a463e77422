package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static io.raftlog.TestCluster.repeated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlog.AppendResult.Outcome;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests producers that are idle for longer than {@code producerExpiry}. */
@Execution(ExecutionMode.CONCURRENT)
class ExpiryContractTest {
  /**
   * The expiry is long enough that an active producer survives a stall of a busy host. The long
   * election timeout avoids elections, during which log time would stand still.
   */
  private static final LogOptions EXPIRING =
      TestCluster.calm()
          .electionTimeout(Duration.ofSeconds(4))
          .appendTimeout(Duration.ofSeconds(4))
          .producerExpiry(Duration.ofSeconds(5))
          .build();

  private static final Duration LONGER_THAN_EXPIRY = Duration.ofSeconds(7);

  private final TestCluster cluster = TestCluster.started(3, EXPIRING);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  @Tag("slow")
  void shouldExpireIdleProducersOnAllNodesUnlessTheyAreOpen() {
    // given: a closed producer, an open producer and a plain id, which all stay idle
    Producer idle = repeated(() -> cluster.log("n1").producer("idle"));
    get(idle.append(bytes("0")));
    idle.close();
    Producer open = repeated(() -> cluster.log("n1").producer("open"));
    get(open.append(bytes("0")));
    repeated(() -> cluster.log("n2").append("raw", 0, bytes("0")));
    // when
    Producer busy = repeated(() -> cluster.log("n3").producer("busy"));
    long end = System.nanoTime() + LONGER_THAN_EXPIRY.toNanos();
    int count = 0;
    while (System.nanoTime() - end < 0) {
      get(busy.append(bytes("" + count++)));
    }
    // then: the expired ids are rejected as unknown, but the open producers still work
    for (String id : cluster.members()) {
      failure(cluster.log(id).append("raw", 1, bytes("1")), UnknownProducerException.class);
      failure(cluster.log(id).append("idle", 1, bytes("1")), UnknownProducerException.class);
    }
    assertThat(get(cluster.log("n2").producer("idle")).lastSequence()).isEqualTo(-1);
    assertThat(get(busy.append(bytes("" + count))).outcome()).isEqualTo(Outcome.APPENDED);
    assertThat(busy.lastSequence()).isEqualTo(count);
    assertThat(get(open.append(bytes("1"))).outcome()).isEqualTo(Outcome.APPENDED);
    assertThat(get(cluster.log("n2").producer("open")).lastSequence()).isEqualTo(1);
  }

  @Test
  @Tag("slow")
  void shouldReregisterAProducerThatExpiredWhileTheLogWasIdle() {
    // given: registrations that are past their expiry, but no later entry has recorded the time
    String leader = cluster.awaitLeader();
    for (String id : cluster.members()) {
      try (Producer producer = repeated(() -> cluster.log(id).producer("at " + id))) {
        get(producer.append(bytes("0")));
      }
    }
    awaitExpiry();
    // when, then
    for (String id : cluster.others(leader)) {
      Producer again = repeated(() -> cluster.log(id).producer("at " + id));
      assertThat(again.lastSequence()).isEqualTo(-1);
      get(again.append(bytes("again")));
    }
    Producer atLeader = repeated(() -> cluster.log(leader).producer("at " + leader));
    assertThat(atLeader.lastSequence()).isEqualTo(-1);
  }

  /** Only the clock shows the expiry, because any call to the log would record the time. */
  private static void awaitExpiry() {
    Instant expired = Instant.now().plus(LONGER_THAN_EXPIRY);
    await().atMost(SOON).until(() -> Instant.now().isAfter(expired));
  }

  @Test
  void shouldRestartAtSequenceZeroAfterExpiringInAnIdleLog() {
    // given: plain ids that are past their expiry, but no later entry has recorded the time
    cluster.awaitLeader();
    for (String id : cluster.members()) {
      repeated(() -> cluster.log(id).append("at " + id, 0, bytes("before")));
      get(cluster.log(id).append("at " + id, 1, bytes("before")));
    }
    awaitExpiry();
    for (String id : cluster.members()) {
      RaftLog log = cluster.log(id);
      failure(log.append("at " + id, 2, bytes("next")), UnknownProducerException.class);
      // when: the producer restarts at sequence 0, as the exception advises
      AppendResult first = get(log.append("at " + id, 0, bytes("before")));
      AppendResult second = get(log.append("at " + id, 1, bytes("after")));
      // then: the records are appended, rather than treated as duplicates of the old records
      assertThat(first.outcome()).isEqualTo(Outcome.APPENDED);
      assertThat(second.outcome()).isEqualTo(Outcome.APPENDED);
      assertThat(second.offset()).isGreaterThan(first.offset());
    }
  }
}
