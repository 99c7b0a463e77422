package io.raftlog;

import static io.raftlog.TestCluster.SOON;
import static io.raftlog.TestCluster.assertAppended;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.AppendResult.Outcome;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the outcome of calls when disks fail, hang, lose unsynced writes or are replaced. */
@Execution(ExecutionMode.CONCURRENT)
class DiskFailureContractTest {
  private TestCluster cluster = TestCluster.started(3);

  @AfterEach
  void close() {
    cluster.close();
  }

  private void restart(LogOptions options) {
    cluster.close();
    cluster = TestCluster.started(3, options);
  }

  /** Regression: an exception while reporting the failure killed the event loop of all logs. */
  @Test
  void shouldStopEvenIfTheFailureCannotBeDescribed() {
    // given
    String failed = cluster.awaitLeader();
    cluster
        .stored(failed)
        .failWrites(
            () ->
                new IllegalStateException() {
                  @Override
                  public String getMessage() {
                    throw this; // describing the new exception fails in the same way
                  }
                });
    // when, then
    RaftLog log = cluster.log(failed);
    failure(log.append("p", 0, bytes("0")), LogFailedException.class);
    assertThat(log.status().role()).isEqualTo(LogStatus.Role.FAILED);
    cluster.stop(failed);
  }

  /** Regression: the exception killed the event loop of all logs, and no future completed. */
  @Test
  @DisplayName("a storage written in another language may throw what its methods do not declare")
  @Timeout(60)
  void shouldStopOnACheckedExceptionOfTheStorage() {
    // given
    String failed = cluster.awaitLeader();
    cluster.stored(failed).failWrites(() -> new IOException("undeclared"));
    // when, then
    RaftLog log = cluster.log(failed);
    assertThat(failure(log.append("p", 0, bytes("0")), LogFailedException.class))
        .hasMessageContaining("undeclared");
    assertThat(log.status().role()).isEqualTo(LogStatus.Role.FAILED);
    cluster.stop(failed);
  }

  @Test
  void shouldStopOnlyTheReplicaWhoseDiskFails() {
    // given: the leader's disk fails, which is the hardest case. A long election timeout ensures
    // that the failing write is the append, rather than a vote
    restart(TestCluster.CALM);
    String failed = cluster.awaitLeader();
    get(cluster.log(failed).append("p", 0, bytes("0")));
    cluster.stored(failed).failWrites(() -> new StorageException("No space left on device", null));
    // when
    CompletableFuture<AppendResult> inFlight = cluster.log(failed).append("p", 1, bytes("1"));
    // then: the outcome is unknown, and a retry on another node resolves it
    assertThat(failure(inFlight, LogFailedException.class).fate())
        .isEqualTo(RaftLogException.Fate.UNKNOWN);
    LogStatus status = cluster.log(failed).status();
    assertThat(status.role()).isEqualTo(LogStatus.Role.FAILED);
    assertThat(status.failure().orElseThrow()).contains("No space left on device");
    List<String> others = cluster.others(failed);
    cluster.awaitLeader(others);
    assertThat(get(cluster.log(others.get(0)).append("p", 1, bytes("1"))).offset()).isEqualTo(1);
    assertAppended(2, get(cluster.log(others.get(1)).append("p", 2, bytes("2"))));
    // and: later calls are rejected immediately, with the reason
    LogFailedException refusal =
        failure(cluster.log(failed).append("p", 3, bytes("3")), LogFailedException.class);
    assertThat(refusal.fate()).isEqualTo(RaftLogException.Fate.NOT_APPENDED);
    assertThat(refusal).hasMessageContaining("No space left on device");
    failure(cluster.log(failed).read(0), LogFailedException.class);
  }

  @Test
  void shouldRecoverWhenTheDiskIsRepaired() {
    // given
    String failed = cluster.other(cluster.awaitLeader());
    cluster.stored(failed).failWrites(() -> new StorageException("broken", null));
    get(cluster.log(cluster.other(failed)).append("p", 0, bytes("0")));
    await().atMost(SOON).until(() -> cluster.log(failed).status().role() == LogStatus.Role.FAILED);
    // when
    cluster.stop(failed);
    cluster.stored(failed).failWrites(null);
    cluster.start(failed);
    // then
    cluster.awaitLeader();
    assertAppended(1, get(cluster.log(failed).append("p", 1, bytes("1"))));
    cluster.awaitLevel();
    assertThat(cluster.readAll(failed)).containsExactly("p:0=0", "p:1=1");
  }

  @Test
  void shouldAcknowledgeNothingThatAMajorityHasNotSynced() {
    // given: both followers accept writes but never sync them
    String leader = cluster.awaitLeader();
    cluster.others(leader).forEach(id -> cluster.stored(id).hang());
    // when
    CompletableFuture<AppendResult> append = cluster.log(leader).append("p", 0, bytes("x"));
    // then
    await()
        .during(Duration.ofMillis(300))
        .atMost(SOON)
        .until(() -> !append.isDone() && get(cluster.log(leader).read(0)).records().isEmpty());
    // when: one follower syncs
    cluster.stored(cluster.other(leader)).resume();
    // then
    assertThat(get(append).offset()).isZero();
  }

  @Test
  void shouldNotWaitForTheLeadersOwnDisk() {
    // given: the leader's disk hangs, but the followers form a majority
    String leader = cluster.awaitLeader();
    cluster.stored(leader).hang();
    // when, then
    for (int i = 0; i < 10; i++) {
      assertAppended(i, get(cluster.log(leader).append("p", i, bytes("" + i))));
    }
    cluster.stored(leader).resume();
    cluster.awaitLevel();
    assertThat(cluster.readAll(leader)).hasSize(10);
  }

  @Test
  void shouldKeepAcknowledgedRecordsAfterAClusterWidePowerFailure() {
    for (int round = 0; round < 3; round++) {
      // given: appends on every node, some acknowledged
      List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
      for (String id : cluster.members()) {
        for (int i = 0; i < 50; i++) {
          appends.add(cluster.log(id).append(id + "-" + round, i, bytes("" + i)));
        }
      }
      CompletableFuture<AppendResult> some = appends.get(7 * (round + 1));
      get(some.handle((result, thrown) -> 0));
      // when
      cluster.members().forEach(id -> cluster.disk(id).crash());
      List<AppendResult> acknowledged =
          appends.stream()
              .filter(a -> a.isDone() && !a.isCompletedExceptionally())
              .map(a -> a.join())
              .toList();
      cluster.members().forEach(cluster::kill);
      cluster.network.heal();
      cluster.startAll();
      cluster.awaitLeader();
      // then
      assertThat(acknowledged).isNotEmpty();
      AppendResult next = get(cluster.log("n1").append("end-of-round", round, bytes("x")));
      cluster.awaitLevel();
      for (String id : cluster.members()) {
        assertThat(cluster.readAll(id)).doesNotHaveDuplicates().hasSize((int) next.offset() + 1);
      }
      for (AppendResult result : acknowledged) {
        LogRecord record = get(cluster.log("n2").read(result.offset(), 1)).records().get(0);
        assertThat(record.timestamp()).isEqualTo(result.timestamp());
      }
    }
  }

  @Test
  void shouldKnowProducersAndOffsetsAfterARestartOfAll() {
    // given
    AppendResult first = get(cluster.log("n1").append("p", 0, bytes("0")));
    get(cluster.log("n2").append("p", 1, bytes("1")));
    cluster.awaitLevel();
    // when
    cluster.members().forEach(cluster::stop);
    cluster.startAll();
    cluster.awaitLeader();
    // then
    for (String id : cluster.members()) {
      AppendResult again = get(cluster.log(id).append("p", 0, bytes("0")));
      assertThat(again.outcome()).isEqualTo(Outcome.DUPLICATE);
      assertThat(again.offset()).isEqualTo(first.offset());
      assertThat(again.timestamp()).isEqualTo(first.timestamp());
      failure(cluster.log(id).append("p", 0, bytes("other")), SequenceReusedException.class);
      assertThat(
              failure(cluster.log(id).append("p", 5, bytes("5")), SequenceGapException.class)
                  .expectedSequence())
          .isEqualTo(2);
    }
  }

  @Test
  void shouldReadmitANodeWhoseDiskWasReplaced() {
    // given
    get(cluster.log("n1").append("p", 0, bytes("0")));
    cluster.stop("n3");
    cluster.wipe("n3");
    // when
    cluster.start("n3");
    // then: n3 catches up and votes again
    await().atMost(SOON).until(() -> cluster.log("n3").status().voting());
    // and: n2 and n3 have stored the whole membership change. n3 votes as soon as it sees the joint
    // membership, which still needs a majority of the old voters too
    await().atMost(SOON).until(() -> storedMemberships("n2") == 3 && storedMemberships("n3") == 3);
    cluster.awaitLevel();
    assertThat(cluster.readAll("n3")).containsExactly("p:0=0");
    // and: n3 counts toward the quorum when n1 stops
    cluster.stop("n1");
    cluster.awaitLeader();
    assertAppended(1, get(cluster.log("n3").append("p", 1, bytes("1"))));
  }

  /**
   * Counts stored membership entries. After a readmission there are three: initial, joint, final.
   */
  private long storedMemberships(String id) {
    return cluster.stored(id).entries().stream()
        .filter(entry -> EntryLayout.header(entry.bytes()).kind() == EntryKind.MEMBERSHIP)
        .count();
  }

  @Test
  void shouldNotBootstrapAnEmptyLogFromAMajorityOfReplacedDisks() {
    // given: two wiped disks, which must not cause n3's records to be discarded
    get(cluster.log("n1").append("p", 0, bytes("0")));
    cluster.awaitLevel();
    cluster.members().forEach(cluster::stop);
    cluster.wipe("n1");
    cluster.wipe("n2");
    // when
    cluster.startAll();
    // then
    CompletableFuture<AppendResult> append = cluster.log("n1").append("q", 0, bytes("x"));
    await()
        .during(Duration.ofSeconds(2))
        .atMost(SOON)
        .until(
            () ->
                !append.isDone()
                    && cluster.members().stream()
                        .allMatch(id -> cluster.log(id).status().leader().isEmpty()));
    assertThat(cluster.readAll("n3")).containsExactly("p:0=0");
  }

  @Test
  void shouldDistinguishAnUnreadableDiskFromACorruptedOne() {
    // given: entries that startup must read. Kill the node, because a graceful stop may write a
    // checkpoint that covers all entries
    get(cluster.log("n1").append("p", 0, bytes("0")));
    await().atMost(SOON).until(() -> !cluster.stored("n2").entries().isEmpty());
    cluster.kill("n2");
    for (StorageException failed :
        List.of(
            new StorageException("Input/output error", null),
            StorageException.corrupted("block checksum mismatch", null))) {
      cluster.stored("n2").failReads(failed);
      // when, then: an I/O error is not reported as corruption, which would suggest wiping the disk
      assertThatThrownBy(() -> cluster.start("n2"))
          .isInstanceOfSatisfying(
              NodeStartException.class,
              e ->
                  assertThat(e.reason())
                      .isEqualTo(
                          failed.isCorruption()
                              ? NodeStartException.Reason.CORRUPTED
                              : NodeStartException.Reason.DIRECTORY_UNUSABLE));
    }
  }

  @Test
  void shouldNotStartWithACorruptedHardState() {
    // given
    get(cluster.log("n1").append("p", 0, bytes("0")));
    cluster.stop("n2");
    // when: a bit of the stored term, vote or formation id is flipped
    for (int bit = 0; bit < cluster.stored("n2").hardStateBits(); bit += 13) {
      cluster.stored("n2").flipHardState(bit);
      // then
      assertThatThrownBy(() -> cluster.start("n2"))
          .isInstanceOfSatisfying(
              NodeStartException.class,
              e -> assertThat(e.reason()).isEqualTo(NodeStartException.Reason.CORRUPTED));
      cluster.stored("n2").flipHardState(bit);
    }
    cluster.start("n2");
    cluster.awaitLeader();
  }
}
