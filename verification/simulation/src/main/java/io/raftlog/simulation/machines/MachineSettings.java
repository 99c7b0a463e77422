package io.raftlog.simulation.machines;

import io.raftlog.StateOptions;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The settings of a run's state machines.
 *
 * @param options the options by node id; the nodes have different request limits
 * @param snapshotBytes the snapshot threshold, which is the same on all nodes
 * @param ballastWords the number of longs of padding in each snapshot
 */
record MachineSettings(Map<String, StateOptions> options, long snapshotBytes, int ballastWords) {
  static MachineSettings draw(SeededRandom random, List<SimulatedNode> nodes) {
    long snapshotBytes = random.logUniform(200, 10_000);
    Duration compare = Duration.ofMillis(random.chance(0.5) ? 0 : random.logUniform(200, 5_000));
    Map<String, StateOptions> options = new TreeMap<>();
    for (SimulatedNode node : nodes) {
      options.put(
          node.id().value(),
          new StateOptions(
              snapshotBytes,
              Duration.ofMillis(random.logUniform(200, 10_000)),
              (int) random.logUniform(8, 1_000),
              random.logUniform(200, 20_000),
              compare));
    }
    return new MachineSettings(options, snapshotBytes, (int) random.logUniform(10, 1_000));
  }

  StateOptions of(String node) {
    return Objects.requireNonNull(options.get(node));
  }
}
