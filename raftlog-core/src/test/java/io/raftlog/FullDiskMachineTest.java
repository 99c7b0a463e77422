package io.raftlog;

import static io.raftlog.MachineCluster.until;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.failure;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.DiskSpace.Level;
import io.raftlog.spi.StoredEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a state machine on full disks. The log has no retention, so snapshots are written only when
 * a test requests them.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class FullDiskMachineTest {
  private static final int LINES = 20;

  /**
   * Uses a long election timeout to avoid accidental elections, because a new leader accepts
   * records until it learns of the exhausted disks.
   */
  private final MachineCluster cluster =
      new MachineCluster(
          3,
          TestCluster.fast()
              .electionTimeout(Duration.ofSeconds(1))
              .appendTimeout(Duration.ofSeconds(3)),
          StateOptions.DEFAULT);

  private final TestCluster nodes = cluster.nodes;

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Submits enough commands for a multi-part snapshot, and returns the leader. */
  private String submitLines() {
    nodes.running().forEach(id -> cluster.awaitPhase(id, StateStatus.Phase.RUNNING));
    for (int i = 0; i < LINES; i++) {
      cluster.submit("n1", "x".repeat(60_000));
    }
    nodes.awaitLevel();
    return nodes.awaitLeader();
  }

  private void fill(List<String> ids, Level level) {
    ids.forEach(id -> nodes.stored(id).fillTo(level));
    for (String id : ids) {
      until(() -> nodes.log(id).status().disk().map(DiskSpace::level).equals(Optional.of(level)));
    }
  }

  private void awaitFullDisks(boolean areFull) {
    for (String id : nodes.running()) {
      until(() -> nodes.log(id).status().fullDisks().isEmpty() != areFull);
    }
  }

  private void snapshotAndTrim(String id) {
    get(nodes.log(id).trimBefore(get(cluster.on(id).snapshot())));
  }

  private long storedRecords(String id) {
    return nodes.stored(id).entries().stream().mapToLong(StoredEntry::recordCount).sum();
  }

  private void awaitCommandsDeleted(String id) {
    until(
        () ->
            nodes.stored(id).entries().stream()
                .noneMatch(entry -> entry.recordCount() > 0 && entry.firstOffset() < LINES - 2));
  }

  private void assertCommandsResumeWithFreeSpace() {
    fill(nodes.running(), Level.OK);
    awaitFullDisks(false);
    cluster.submit("n1", "more");
    nodes.running().forEach(id -> assertThat(cluster.lines(id)).hasSize(LINES + 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldWriteASnapshotIntoTheReserve(boolean onLeader) {
    String leader = submitLines();
    String writer = onLeader ? leader : nodes.other(leader);
    fill(nodes.running(), Level.FULL);
    awaitFullDisks(true);
    failure(cluster.on(writer).submit(bytes("refused")), BackpressureException.class);

    snapshotAndTrim(writer);

    nodes.running().forEach(this::awaitCommandsDeleted);
    assertCommandsResumeWithFreeSpace();
  }

  @Test
  void shouldFreeTheDisksByItselfWhenTheLogHasARetention() {
    submitLines();
    get(nodes.log("n1").changeRetention(Retention.NEEDED));
    fill(nodes.running(), Level.FULL);

    nodes.running().forEach(this::awaitCommandsDeleted);

    assertCommandsResumeWithFreeSpace();
  }

  @Test
  void shouldWriteASnapshotAfterARestartWithTwoFullDisks() {
    submitLines();
    fill(List.of("n1", "n2"), Level.FULL);
    nodes.running().forEach(nodes::stop);
    nodes.members().forEach(cluster::start);
    awaitFullDisks(true);

    snapshotAndTrim("n1");

    nodes.running().forEach(this::awaitCommandsDeleted);
    assertCommandsResumeWithFreeSpace();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKeepASnapshotOffTheOneExhaustedDisk(boolean ofLeader) {
    String leader = submitLines();
    String exhausted = ofLeader ? leader : nodes.other(leader);
    String writer = nodes.other(exhausted);
    fill(nodes.others(exhausted), Level.FULL);
    fill(List.of(exhausted), Level.EXHAUSTED);
    until(() -> !nodes.awaitLeader().equals(exhausted));
    get(nodes.log(exhausted).producer("round-trip"));

    get(cluster.on(writer).snapshot());

    assertThat(storedRecords(exhausted)).isEqualTo(LINES);
    snapshotAndTrim(writer);
    until(() -> storedRecords(exhausted) == 0);
    assertCommandsResumeWithFreeSpace();
  }

  @Test
  void shouldAbandonASnapshotThatExhaustsTheDisksAndWriteOneWhenItFits() {
    String writer = nodes.other(submitLines());
    fill(nodes.running(), Level.FULL);
    AtomicInteger saved = new AtomicInteger();
    cluster.hook =
        (node, event) -> {
          if (saved.incrementAndGet() == LINES / 2) {
            fill(nodes.running(), Level.EXHAUSTED);
          }
        };

    failure(cluster.on(writer).snapshot(), RaftLogException.class);

    get(nodes.log(writer).changeRetention(Retention.ofMinBytes(1L << 30)));
    assertThat(failure(cluster.on(writer).snapshot(), BackpressureException.class))
        .hasMessageContainingAll("reserve", "diskReserveBytes");
    fill(nodes.running(), Level.FULL);
    snapshotAndTrim(writer);
    nodes.running().forEach(this::awaitCommandsDeleted);
    assertCommandsResumeWithFreeSpace();
  }

  @Test
  void shouldRejectASnapshotOnANodeWithDiskSpaceWhenTheOthersAreExhausted() {
    String writer = nodes.other(submitLines());
    fill(nodes.others(writer), Level.EXHAUSTED);
    awaitFullDisks(true);

    failure(cluster.on(writer).snapshot(), BackpressureException.class);

    nodes.running().forEach(id -> assertThat(storedRecords(id)).isEqualTo(LINES));
  }

  @Test
  void shouldSkipACommand() {
    submitLines();
    cluster.hook =
        (node, event) -> {
          if (event.equals("poison")) {
            throw new IllegalStateException(event);
          }
        };
    assertThat(MachineCluster.thrown(cluster.on("n1").submit(bytes("poison")))).isNotNull();
    fill(nodes.running(), Level.FULL);
    awaitFullDisks(true);

    get(cluster.on("n1").skip(LINES));

    nodes.running().forEach(id -> until(() -> cluster.on(id).status().isReady()));
  }

  @Test
  void shouldStartTheFirstStateMachineOfALog() {
    // A writer that needs an election timeout to begin first appends a sign of life, at offset 0.
    try (TestCluster fresh = TestCluster.of(1, TestCluster.CALM)) {
      fresh.stored("n1").fillTo(Level.FULL);

      var machine = fresh.start("n1").replicated(TestCluster.LOG, () -> new Ledger(event -> {}));

      assertThat(get(machine.snapshot())).isZero();
    }
  }
}
