package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.comparison.Period;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.comparison.Series;
import io.raftlog.benchmarks.comparison.Session;
import io.raftlog.benchmarks.comparison.Setup;
import io.raftlog.benchmarks.contender.ContenderKind;
import java.awt.Color;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Writes the tables and charts of the workload {@code comparison}. A series that was refused gets
 * no figure. Used once, by one thread.
 */
final class ComparisonSection {
  private static final String REFUSED = "refused";
  private static final String BACKLOGS =
      "One producer writes each backlog beforehand, with the same records, keys and pace for every"
          + " system. At full speed it fills large batches. At 5,000 records/s, as in ordinary"
          + " operation, the batches are small.";
  private static final Color EMBEDDED = new Color(0xe6a23c);
  private static final Color NO_SYNC = new Color(0x777777);

  /** The column titles in their order. Other contenders follow, under their labels. */
  private static final Map<String, String> TITLES = titles();

  private final List<Series> series;
  private final Path folder;
  private final List<String> lines = new ArrayList<>();

  /** Takes at most one series for each row and contender. */
  ComparisonSection(List<Series> series, Path folder) {
    List<String> order = List.copyOf(TITLES.keySet());
    this.series =
        series.stream()
            .sorted(
                Comparator.comparing(
                    one ->
                        order.contains(one.contender())
                            ? order.indexOf(one.contender())
                            : order.size()))
            .toList();
    this.folder = folder;
  }

  private static Map<String, String> titles() {
    Map<String, String> titles = new LinkedHashMap<>();
    titles.put(ContenderKind.RAFTLOG.label(), "raftlog");
    titles.put(ContenderKind.JGROUPS.label(), "jgroups-raft");
    titles.put(ContenderKind.KAFKA_TUNED_FLUSH.label(), "tuned Kafka with fsync");
    titles.put(ContenderKind.KAFKA_TUNED.label(), "tuned Kafka without fsync");
    titles.put(ContenderKind.KAFKA_FLUSH.label(), "Kafka with fsync");
    titles.put(ContenderKind.KAFKA.label(), "default Kafka, without fsync");
    titles.put(Session.POSTGRESQL, "PostgreSQL");
    return titles;
  }

  private static String title(Series one) {
    if (one.row().isUnderLoad() && one.contender().equals(ContenderKind.KAFKA.label())) {
      return "Kafka without fsync"; // its producer does not have the default settings
    }
    return TITLES.getOrDefault(one.contender(), one.contender() + (syncs(one) ? "" : " (no sync)"));
  }

  private static boolean syncs(Series one) {
    return one.description() == null || one.description().durable();
  }

  /** Draws the charts, and returns the lines of the sections. */
  List<String> write() throws IOException {
    section("Latency under load", "under-load", Row::isUnderLoad);
    percentiles();
    section(
        "Embedded",
        "embedded",
        row ->
            row.setup() == Setup.APPENDS
                || (row.setup() == Setup.EMBEDDED && !row.isCost() && !row.isUnderLoad()));
    section(
        "Through clients",
        "through-clients",
        row -> row.setup() == Setup.CLIENTS && !row.hasWaitingHandler() && !row.isUnderLoad());
    section(
        "A handler that waits",
        "waiting-handler",
        row -> row.hasWaitingHandler() && row != Row.KEYS_DOWN);
    section("Keys that are down", "keys-down", row -> row == Row.KEYS_DOWN);
    section("Event store", "event-store", row -> row.setup() == Setup.EVENTS);
    section("What groups and idle logs cost", "costs", Row::isCost);
    refusals();
    return lines;
  }

  private void section(String heading, String key, Predicate<Row> shows) throws IOException {
    List<Series> own = series.stream().filter(one -> shows.test(one.row())).toList();
    if (own.isEmpty()) {
      return;
    }
    Map<String, String> columns = new LinkedHashMap<>();
    own.forEach(one -> columns.putIfAbsent(one.contender(), title(one)));
    Table table =
        new Table(Stream.concat(Stream.of(""), columns.values().stream()).toArray(String[]::new));
    List<String> contenders = List.copyOf(columns.keySet());
    List<Row> rows = own.stream().map(Series::row).distinct().sorted().toList();
    List<Bars.Panel> panels = new ArrayList<>();
    for (Row row : rows) {
      for (String figure : row.figures()) {
        String name = (row.isIdle() ? "*not warm:* " : "") + row.title() + ", " + figure;
        table.row(cells(name, row, figure, contenders, ComparisonSection::published));
      }
      if (!row.isUnderLoad()) {
        panel(row).ifPresent(panels::add);
      }
    }
    for (Row row : rows) {
      if (row.showsFirstMinute()) {
        String name = "*first minute after a start, not warm:* " + row.title() + ", " + Row.RATE;
        table.row(cells(name, row, Row.RATE, contenders, Series::firstMinute));
      }
    }
    lines.addAll(List.of("## " + heading, ""));
    lines.addAll(table.lines());
    if (rows.contains(Row.ORDINARY_1) || rows.contains(Row.ORDINARY_8)) {
      lines.addAll(List.of("", BACKLOGS));
    }
    lines.addAll(Method.link(heading));
    lines.add("");
    if (panels.size() > 1) {
      String file = "benchmarks-" + key + ".png";
      Bars.draw(folder.resolve(file), panels);
      lines.addAll(List.of("![The table above, as bars](" + file + ")", ""));
    }
  }

  /** Draws the latency by percentile, with a panel for each rate of the rows under load. */
  private void percentiles() throws IOException {
    Map<Integer, List<Percentiles.Line>> byRate = new TreeMap<>();
    for (Series one : series) {
      if (one.row().isUnderLoad() && one.refusal().isEmpty()) {
        byRate.computeIfAbsent(one.row().perSecond(), rate -> new ArrayList<>()).add(line(one));
      }
    }
    if (byRate.isEmpty()) {
      return;
    }
    List<Percentiles.Panel> panels = new ArrayList<>();
    byRate.forEach(
        (rate, own) ->
            panels.add(
                new Percentiles.Panel(
                    "latency to the handler at %s records/s (lower is better)"
                        .formatted(Figures.number(rate)),
                    own)));
    String file = "benchmarks-percentiles.png";
    Percentiles.draw(folder.resolve(file), panels);
    lines.addAll(
        List.of("![Latency by percentile, with the range of the periods](" + file + ")", ""));
  }

  private static Percentiles.Line line(Series one) {
    List<Spread> millis =
        Row.PERCENTILES.stream()
            .map(percentile -> spread(one.measured(), Row.latencyAt(percentile)).orElseThrow())
            .toList();
    if (one.row().setup() == Setup.EMBEDDED) {
      return new Percentiles.Line("raftlog, embedded", EMBEDDED, millis);
    }
    if (one.contender().equals(ContenderKind.RAFTLOG.label())) {
      return new Percentiles.Line("raftlog, through clients", Chart.OURS, millis);
    }
    return new Percentiles.Line(title(one), syncs(one) ? Chart.SYNCS : NO_SYNC, millis);
  }

  private static List<Period> published(Series one) {
    return one.refusal().isEmpty() ? one.measured() : List.of();
  }

  private static Optional<Spread> spread(List<Period> periods, String figure) {
    return Spread.of(
        periods.stream().map(one -> one.figures().get(figure)).filter(Objects::nonNull).toList());
  }

  /** Returns one line of a table. A median is bold if its whole range beats all other ranges. */
  private List<String> cells(
      String name,
      Row row,
      String figure,
      List<String> contenders,
      Function<Series, List<Period>> periods) {
    List<Spread> spreads =
        of(row).flatMap(one -> spread(periods.apply(one), figure).stream()).toList();
    List<String> cells = new ArrayList<>(List.of(name));
    for (String contender : contenders) {
      cells.add(
          Results.latest(series, row, contender)
              .map(
                  one ->
                      spread(periods.apply(one), figure)
                          .map(s -> text(s, leads(s, spreads, figure)))
                          .orElse(REFUSED))
              .orElse(Figures.NONE));
    }
    return cells;
  }

  private static String text(Spread spread, boolean isBold) {
    String text = spread.text(Figures::number);
    String median = Figures.number(spread.median());
    return isBold ? "**" + median + "**" + text.substring(median.length()) : text;
  }

  /** Whether one of a row's spreads beats all the others, of which there must be at least one. */
  private static boolean leads(Spread spread, List<Spread> row, String figure) {
    long beaten =
        row.stream()
            .filter(
                other ->
                    Row.isHigherBetter(figure) ? isBelow(other, spread) : isBelow(spread, other))
            .count();
    return beaten > 0 && beaten == row.size() - 1;
  }

  /** Whether one range ends before another begins, even after both are rounded for the page. */
  private static boolean isBelow(Spread lower, Spread upper) {
    return lower.max() < upper.min()
        && !Figures.number(lower.max()).equals(Figures.number(upper.min()));
  }

  private Stream<Series> of(Row row) {
    return series.stream().filter(one -> one.row() == row);
  }

  /** Returns a panel with a row's main figure; empty unless there are contenders to compare. */
  private Optional<Bars.Panel> panel(Row row) {
    String figure = row.figures().get(0);
    List<Bars.Bar> bars =
        of(row)
            .flatMap(
                one ->
                    spread(published(one), figure)
                        .map(spread -> new Bars.Bar(title(one), syncs(one), spread))
                        .stream())
            .toList();
    String better = Row.isHigherBetter(figure) ? "higher" : "lower";
    return bars.size() < 2
        ? Optional.empty()
        : Optional.of(
            new Bars.Panel("%s, %s (%s is better)".formatted(row.title(), figure, better), bars));
  }

  /** Lists the series that have no figure. */
  private void refusals() {
    List<String> refusals = new ArrayList<>();
    for (Row row : Row.values()) {
      for (Series one : of(row).toList()) {
        one.refusal()
            .map(refusal -> refusal.lines().findFirst().orElseThrow())
            .ifPresent(
                cause -> refusals.add("- %s, %s: %s".formatted(title(one), row.title(), cause)));
      }
    }
    if (refusals.isEmpty()) {
      lines.remove(lines.size() - 1); // the empty line after the last section
    } else {
      lines.addAll(List.of("## Measurements that were refused", ""));
      lines.addAll(refusals);
    }
  }
}
