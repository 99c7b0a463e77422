package io.raftlog;

import static io.raftlog.MachineCluster.text;
import static io.raftlog.MachineCluster.thrown;
import static io.raftlog.MachineCluster.until;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests rebuilding a state machine's state to recover from a bad snapshot. */
@Execution(ExecutionMode.CONCURRENT)
class StateRebuildTest {
  /** Makes n1 write a snapshot with a line that no command has added. */
  private static long saveWrongState(MachineCluster cluster) {
    get(cluster.on("n1").query(Consistency.LINEARIZABLE, ledger -> ledger.lines.add("wrong")));
    return get(cluster.on("n1").snapshot());
  }

  @Test
  void shouldRebuildAllNodesFromThePreviousSnapshot() {
    try (MachineCluster cluster = new MachineCluster(StateOptions.DEFAULT)) {
      Answer first = get(cluster.on("n1").submit("r", bytes("a")));
      get(cluster.on("n1").snapshot());
      cluster.submit("n1", "b");
      long bad = saveWrongState(cluster);
      cluster.submit("n1", "c");
      cluster.nodes.members().forEach(cluster::restartMachine);
      cluster.assertLines("a", "b", "wrong", "c");
      cluster.throwAt("a", "n1", "n2", "n3"); // replaying from before the good snapshot would fail

      assertThat(get(cluster.on("n2").rebuildFrom(bad - 1))).isGreaterThan(bad);

      cluster.assertLines("a", "b", "c");
      assertThat(get(cluster.on("n3").submit("r", bytes("a")))).isEqualTo(first);
    }
  }

  @Test
  void shouldRebuildStoppedMachinesFromOffsetZeroWithoutASkippedCommand() {
    try (MachineCluster cluster = new MachineCluster(StateOptions.DEFAULT)) {
      cluster.submit("n1", "a");
      cluster.throwAt("pill", "n1", "n2", "n3");
      Throwable stop = thrown(cluster.on("n1").submit(bytes("pill")));
      get(cluster.on("n1").skip(((StateMachineStoppedException) stop).offset()));
      cluster.submit("n1", "b");
      until(() -> cluster.on("n1").status().snapshotOffset() > 0);
      cluster.throwAt("load", "n1", "n2", "n3");
      cluster.nodes.members().forEach(cluster::restartMachine);
      cluster.nodes.members().forEach(id -> cluster.awaitPhase(id, StateStatus.Phase.STOPPED));
      assertThat(cluster.on("n1").status().failure().orElseThrow())
          .contains("raftlog machine rebuild");
      cluster.throwAt("pill", "n1", "n2", "n3");

      get(cluster.on("n1").rebuildFrom(0));

      cluster.assertLines("a", "b");
    }
  }

  @Test
  void shouldCompleteCommandsSubmittedDuringARebuild() {
    try (MachineCluster cluster = new MachineCluster(StateOptions.DEFAULT)) {
      int count = 0;
      for (int round = 0; round < 3; round++) {
        var rebuild = cluster.on("n1").rebuildFrom(0);
        while (!rebuild.isDone()) {
          assertThat(text(get(cluster.on("n1").submitUntilAnswered(bytes("a")))))
              .isEqualTo("" + ++count);
        }
        get(rebuild);
      }
    }
  }

  @Test
  void shouldNotWaitForTheVersionOfALostMember() {
    try (ElasticCluster cluster = new ElasticCluster()) { // its transport reports connections
      cluster.bootstrap("a", "b", "c");
      get(cluster.node("a").replicated(TestCluster.LOG, () -> new Ledger(event -> {})).snapshot());
      List.of("a", "b", "c").forEach(cluster::stop);
      cluster.start("b");
      var machine = cluster.start("a").replicated(TestCluster.LOG, () -> new Ledger(event -> {}));

      assertThat(get(machine.rebuildFrom(0))).isEqualTo(machine.status().snapshotOffset());
    }
  }

  @Test
  void shouldReturnToTheNewestSnapshotWhenTheRebuildFails() {
    try (MachineCluster cluster = new MachineCluster(1, TestCluster.fast(), StateOptions.DEFAULT)) {
      cluster.submit("n1", "a");
      saveWrongState(cluster);

      for (String step : List.of("a", "save")) {
        cluster.throwAt(step, "n1");
        assertThat(thrown(cluster.on("n1").rebuildFrom(0))).hasMessageContaining("a bug");
        cluster.assertLines("a", "wrong");
      }
    }
  }

  @Test
  void shouldKeepItsStateWhenTheLogLacksTheCommands() {
    try (MachineCluster cluster = new MachineCluster(1, TestCluster.fast(), StateOptions.DEFAULT)) {
      cluster.submit("n1", "a");
      long snapshot = get(cluster.on("n1").snapshot());
      get(cluster.nodes.log("n1").trimBefore(snapshot));
      cluster.throwAt("load", "n1");

      assertThat(thrown(cluster.on("n1").rebuildFrom(0)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("oldest snapshots are at [" + snapshot + "]");

      cluster.assertLines("a");
    }
  }
}
