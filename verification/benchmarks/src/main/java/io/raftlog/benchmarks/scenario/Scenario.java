package io.raftlog.benchmarks.scenario;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A workload that only raftlog runs, usually with three nodes in this JVM. */
@FunctionalInterface
public interface Scenario {
  /**
   * Runs the workload. Blocks.
   *
   * @param setting the settings
   * @return the results
   * @throws Exception if the workload fails
   */
  List<Observation> run(Setting setting) throws Exception;

  /**
   * The settings of a scenario.
   *
   * @param workload the workload's label
   * @param round the number of the round, from 1
   * @param directory an empty directory
   * @param records numbers of records in the log, for scenarios in which they matter
   * @param warmUp time of load before each measurement
   * @param duration time of each measurement
   * @param sustained time of each sustained load
   * @param perSecond appends per second of the load with a fixed rate
   * @param kills how many times a process is killed, for each measurement
   * @param text a file whose lines supply the text records; null for generated lines
   */
  record Setting(
      String workload,
      int round,
      Path directory,
      List<Integer> records,
      Duration warmUp,
      Duration duration,
      Duration sustained,
      int perSecond,
      int kills,
      @Nullable Path text) {
    /** Makes the list unmodifiable. */
    public Setting {
      records = List.copyOf(records);
    }

    Observation observed(String what, FigureMap figures) {
      return new Observation(workload, round, what, figures.values());
    }
  }
}
