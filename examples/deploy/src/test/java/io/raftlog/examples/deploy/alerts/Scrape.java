package io.raftlog.examples.deploy.alerts;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The samples that all running members and clients report at one moment. */
record Scrape(Map<Series, Double> samples) {
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)\\{(.*)} (\\S+)$");

  static Scrape of(Map<String, PrometheusMeterRegistry> registries) {
    Map<Series, Double> samples = new HashMap<>();
    registries.forEach(
        (node, registry) ->
            SAMPLE
                .matcher(registry.scrape())
                .results()
                .forEach(
                    line ->
                        samples.put(
                            new Series(line.group(1), line.group(2), node),
                            Double.valueOf(line.group(3)))));
    return new Scrape(samples);
  }

  /** Lists the positive samples, which explains why a test's wait has timed out. */
  @Override
  public String toString() {
    return samples.entrySet().stream()
        .filter(sample -> sample.getValue() > 0 && !sample.getKey().name().endsWith("_bucket"))
        .map(
            sample ->
                "%s{%s} %s"
                    .formatted(sample.getKey().name(), sample.getKey().labels(), sample.getValue()))
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  /** Adds up the series of {@code raftlog_NAME} that have all the given label values. */
  double sum(String name, String... labelValues) {
    return samples.entrySet().stream()
        .filter(sample -> sample.getKey().name().equals("raftlog_" + name))
        .filter(
            sample ->
                Stream.of(labelValues)
                    .allMatch(value -> sample.getKey().labels().contains('"' + value + '"')))
        .mapToDouble(Map.Entry::getValue)
        .sum();
  }
}
