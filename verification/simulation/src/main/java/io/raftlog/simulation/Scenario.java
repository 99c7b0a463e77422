package io.raftlog.simulation;

import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A kind of run that {@link SimulateMain} offers. A search covers every scenario in {@link #ALL}.
 *
 * @param property the system property that selects the scenario
 * @param searchSeconds the virtual duration of each run in a search
 * @param factory creates the run of a seed
 */
record Scenario(String property, long searchSeconds, Factory factory) {
  static final List<Scenario> ALL =
      List.of(
          new Scenario("replicas", 20, Simulation::new),
          new Scenario("operations", 20, OperationsTrial::new),
          new Scenario("clients", 60, ClientTrial::new),
          new Scenario("releases", 60, ReleaseTrial::new),
          new Scenario("shutdown", 60, ShutdownTrial::new),
          new Scenario("readiness", 60, ReadinessTrial::new),
          new Scenario("recovery", 60, RecoveryTrial::new),
          new Scenario("tables", 20, TableTrial::new),
          new Scenario("deadLetters", 10, DeadLetterTrial::new),
          new Scenario("pipelines", 20, PipelineTrial::new),
          new Scenario("waitingKeys", 15, WaitingKeysTrial::new),
          new Scenario("queues", 15, QueueTrial::new),
          new Scenario("deciders", 10, DeciderTrial::new),
          new Scenario("events", 10, EventsTrial::new),
          new Scenario("progress", 60, ProgressTrial::new),
          new Scenario("machines", 20, MachineTrial::new),
          new Scenario("restoring", 20, RestoredDiskTrial::new),
          new Scenario("disks", 60, Scenario::newDiskRun),
          new Scenario("forgetting", 20, ForgettingTrial::new));

  private static final List<String> DISK_KINDS = List.of("bootstrap", "copies", "histories");

  /** The constructor of a run. */
  interface Factory {
    SeededRun create(long seed, long seconds, @Nullable PrintStream trace);
  }

  /** Returns the scenarios whose system properties are set. */
  static List<Scenario> selected() {
    return ALL.stream().filter(scenario -> System.getProperty(scenario.property) != null).toList();
  }

  /** The property {@code disks} names one kind of run. With "true", the seeds take turns. */
  private static SeededRun newDiskRun(long seed, long seconds, @Nullable PrintStream trace) {
    String kind = System.getProperty("disks", "true");
    return switch (kind.equals("true") ? DISK_KINDS.get(Math.floorMod(seed, 3)) : kind) {
      case "bootstrap" -> new BootstrapTrial(seed, seconds, trace);
      case "copies" -> new OlderCopyTrial(seed, seconds, trace);
      case "histories" -> new TwoHistoriesTrial(seed, seconds, trace);
      default ->
          throw new IllegalArgumentException(
              "disks must be true or one of " + DISK_KINDS + ", but was " + kind);
    };
  }
}
