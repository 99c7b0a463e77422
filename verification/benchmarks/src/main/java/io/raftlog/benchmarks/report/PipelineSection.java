package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.contender.ContenderKind;
import io.raftlog.benchmarks.pipeline.Pipeline;
import io.raftlog.benchmarks.scenario.Observation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes the table of the workload {@code pipeline}, and lists every cell in which a peer is ahead.
 */
record PipelineSection(List<Observation> observations) {
  private static final String RAFTLOG = ContenderKind.RAFTLOG.label();

  List<String> lines() {
    List<String> contenders = observations.stream().map(Observation::what).distinct().toList();
    Table table =
        new Table(Stream.concat(Stream.of(""), contenders.stream()).toArray(String[]::new));
    List<String> ahead = new ArrayList<>();
    List<String> names =
        observations.stream()
            .flatMap(o -> o.figures().keySet().stream())
            .distinct()
            .sorted(Comparator.comparing(PipelineSection::isCheck))
            .toList();
    for (String name : names) {
      List<String> row = new ArrayList<>(List.of(name));
      for (String contender : contenders) {
        row.add(
            Spread.text(spread(contender, name), isCheck(name) ? Figures::count : Figures::number));
        advantage(contender, name)
            .filter(factor -> factor > 1 && !isCheck(name))
            .ifPresent(
                factor ->
                    ahead.add(
                        String.format(
                            Locale.ROOT,
                            "- **%s**: %s, by a factor of %.2f",
                            name,
                            contender,
                            factor)));
      }
      table.row(row);
    }
    List<String> lines = new ArrayList<>(List.of("## Results", ""));
    lines.addAll(table.lines());
    lines.addAll(List.of("", "## Where a peer is ahead", ""));
    lines.addAll(ahead.isEmpty() ? List.of("No peer is ahead in these results.") : ahead);
    lines.addAll(List.of("", "## Method", "", Method.text("pipeline-method").get(0)));
    return lines;
  }

  private static boolean isCheck(String name) {
    return name.equals(Pipeline.WRONG) || name.equals(Pipeline.UNSTEADY);
  }

  /**
   * Returns the factor by which the contender beats raftlog; below 1, raftlog is better. A {@code
   * linger.ms=0} figure is compared with raftlog's ordinary figure, because raftlog's producer
   * never lingers.
   */
  private Optional<Double> advantage(String contender, String name) {
    return spread(RAFTLOG, name.replace(Pipeline.NO_LINGER, ""))
        .flatMap(own -> spread(contender, name).map(peer -> peer.median() / own.median()))
        .map(ratio -> name.endsWith("records/s") ? ratio : 1 / ratio);
  }

  private Optional<Spread> spread(String contender, String name) {
    return Spread.of(
        observations.stream()
            .filter(o -> o.what().equals(contender))
            .map(o -> o.figures().get(name))
            .filter(Objects::nonNull)
            .toList());
  }
}
