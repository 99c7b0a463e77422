package io.raftlog.benchmarks.comparison;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The tables of the comparison, in the order in which they are measured and reported. */
public enum Section {
  APPENDS("Appends"),
  CLIENTS("Through clients"),
  PIPELINE("An exactly-once pipeline"),
  REQUESTS("Request ids"),
  BACKLOGS("Backlogs"),
  READS("Reads on a member"),
  EVENTS("Event store");

  private final String title;

  Section(String title) {
    this.title = title;
  }

  /** The heading of this section, both in the report and in {@code method.md}. */
  public String title() {
    return title;
  }

  /** The rows of this section, in the order in which they are measured. */
  public List<Row> rows() {
    return Stream.of(Row.values()).filter(row -> row.section() == this).toList();
  }

  /** The name on the command line. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
