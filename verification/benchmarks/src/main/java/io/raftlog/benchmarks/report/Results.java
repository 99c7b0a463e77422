package io.raftlog.benchmarks.report;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Series;
import io.raftlog.benchmarks.failover.FailoverRun;
import io.raftlog.benchmarks.scenario.Observation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The results of a run. They are stored as lines of JSON, each with its kind.
 *
 * @param runs the commands that produced the results
 * @param versions the systems of the comparison
 * @param series the series of the comparison, including those that were measured again later
 * @param failovers the runs in which leaders were killed
 * @param observations the named figures of all other workloads
 * @param failures the runs without a result
 */
public record Results(
    List<Run> runs,
    List<Version> versions,
    List<Series> series,
    List<FailoverRun> failovers,
    List<Observation> observations,
    List<Failure> failures) {
  private static final Gson GSON = new Gson();

  /** Makes the lists unmodifiable. */
  public Results {
    runs = List.copyOf(runs);
    versions = List.copyOf(versions);
    series = List.copyOf(series);
    failovers = List.copyOf(failovers);
    observations = List.copyOf(observations);
    failures = List.copyOf(failures);
  }

  /**
   * A run without a result.
   *
   * @param workload the workload's label
   * @param contender the contender's label
   * @param round the number of the round
   * @param cell the settings within the workload; may be empty
   * @param cause a description of the failure
   */
  public record Failure(String workload, String contender, int round, String cell, String cause) {}

  /** Serializes the description of a run as one line of JSON. */
  public static String line(Run run) {
    return line("run", run);
  }

  /** The name and version of a system in the comparison. */
  public record Version(String name) {}

  /** Serializes a version as one line of JSON. */
  public static String line(Version version) {
    return line("version", version);
  }

  /** Serializes a series as one line of JSON. */
  public static String line(Series series) {
    return line("series", series);
  }

  /** Serializes a failover run as one line of JSON. */
  public static String line(FailoverRun run) {
    return line("failover", run);
  }

  /** Serializes an observation as one line of JSON. */
  public static String line(Observation observation) {
    return line("observation", observation);
  }

  /** Serializes a failure as one line of JSON. */
  public static String line(Failure failure) {
    return line("failure", failure);
  }

  private static String line(String kind, Object value) {
    JsonObject line = new JsonObject();
    line.addProperty("kind", kind);
    GSON.toJsonTree(value)
        .getAsJsonObject()
        .entrySet()
        .forEach(e -> line.add(e.getKey(), e.getValue()));
    return GSON.toJson(line);
  }

  /**
   * Appends lines to a file.
   *
   * @param file the file, which is created if it does not exist
   * @param lines the lines, without line separators
   * @throws IOException if the file cannot be written
   */
  public static void append(Path file, List<String> lines) throws IOException {
    Files.write(
        file, lines, StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /** Returns the latest series of each row, in the order of the rows. */
  List<Series> currentSeries() {
    Map<Row, Series> latest = new EnumMap<>(Row.class);
    series.forEach(one -> latest.put(one.row(), one));
    return List.copyOf(latest.values());
  }

  /** Whether every run gave a result. */
  public boolean isComplete() {
    return failures.isEmpty() && currentSeries().stream().allMatch(one -> one.failure() == null);
  }

  /** Returns the total number of lost, duplicated and incorrect records in all failover runs. */
  public long unsound() {
    return failovers.stream().mapToLong(FailoverRun::unsound).sum();
  }

  /**
   * Reads results from a file.
   *
   * @param file a file with lines of JSON
   * @return the results
   * @throws IOException if the file cannot be read, or has a line of an unknown kind
   */
  public static Results read(Path file) throws IOException {
    List<Run> runs = new ArrayList<>();
    List<Version> versions = new ArrayList<>();
    List<Series> series = new ArrayList<>();
    List<FailoverRun> failovers = new ArrayList<>();
    List<Observation> observations = new ArrayList<>();
    List<Failure> failures = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      JsonObject json = JsonParser.parseString(line).getAsJsonObject();
      String kind = json.get("kind").getAsString();
      switch (kind) {
        case "run" -> runs.add(GSON.fromJson(json, Run.class));
        case "version" -> versions.add(GSON.fromJson(json, Version.class));
        case "series" -> series.add(GSON.fromJson(json, Series.class));
        case "failover" -> failovers.add(GSON.fromJson(json, FailoverRun.class));
        case "observation" -> observations.add(GSON.fromJson(json, Observation.class));
        case "failure" -> failures.add(GSON.fromJson(json, Failure.class));
        default -> throw new IOException(file + " has a line of unknown kind: " + line);
      }
    }
    return new Results(runs, versions, series, failovers, observations, failures);
  }
}
