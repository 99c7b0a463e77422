package io.raftlog.benchmarks.comparison;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The loads of the comparison. {@code docs/evidence/method.md} describes each load. */
public enum Row {
  BULK(Section.APPENDS, "Appends in bulk", 150_000),
  SINGLE(Section.APPENDS, "One append at a time", 1_000),
  LIVE(Section.CLIENTS, "From a producer to eight consumers", 100_000),
  LIVE_PACED(Section.CLIENTS, "From a producer to eight consumers", 1_000),
  PIPELINE(Section.PIPELINE, "An exactly-once pipeline", 70_000),
  PIPELINE_PACED(Section.PIPELINE, "An exactly-once pipeline", 2_000),
  MEMBER_REQUESTS(Section.REQUESTS, "`appendRequest` on a member", 40_000),
  CLIENT_REQUESTS(Section.REQUESTS, "`appendRequest` on a client", 40_000),
  BACKLOG_1(Section.BACKLOGS, "One consumer drains a backlog", Row.MIN_DRAINED_RECORDS),
  BACKLOG_8(Section.BACKLOGS, "Eight consumers drain a backlog", Row.MIN_DRAINED_RECORDS),
  READ_SMALL(Section.READS, "A member reads records of 100 B", Row.MIN_DRAINED_RECORDS),
  READ_TEXT(Section.READS, "A member reads records of 1.2 kB", Row.MIN_DRAINED_RECORDS),
  EVENTS(Section.EVENTS, "64 writers read a key's events and append one", 10_000),
  DECIDE(Section.EVENTS, "64 writers update an event store with `decide`", 10_000);

  /** In a shorter drain, the time to restart the consumers would outweigh the reading. */
  public static final int MIN_DRAINED_RECORDS = 600_000;

  private final Section section;
  private final String title;
  private final int records;

  Row(Section section, String title, int records) {
    this.section = section;
    this.title = title;
    this.records = records;
  }

  /** The table that shows this row. */
  public Section section() {
    return section;
  }

  /** The description of the load, without its fixed rate. */
  String title() {
    return title;
  }

  /** The number of records in one turn, which takes a few seconds on two cores. */
  public int records() {
    return records;
  }

  /** The first fixed rate that is tried, in records per second; 0 for full speed. */
  public int perSecond() {
    return switch (this) {
      case LIVE_PACED -> 500;
      case PIPELINE_PACED -> 1_000;
      default -> 0;
    };
  }

  /** The most appends that the producer has in flight at full speed. */
  public int inFlight() {
    return switch (this) {
      case SINGLE -> 1;
      case EVENTS, DECIDE -> 64;
      case BULK, MEMBER_REQUESTS, CLIENT_REQUESTS -> 1_024;
      case PIPELINE -> 65_536;
      default -> 8_192;
    };
  }

  /** The number of consumers at the end of this row's path. */
  public int consumers() {
    return this == LIVE || this == LIVE_PACED || this == BACKLOG_8 ? 8 : 1;
  }

  /** Whether each turn reads a stored log from its start. */
  boolean isDrain() {
    return section == Section.BACKLOGS || section == Section.READS;
  }

  /** Whether raftlog's turns add request ids to a key index, whose lookups get slower. */
  boolean slowsAsItGrows() {
    return section == Section.PIPELINE || section == Section.REQUESTS;
  }

  /** The figures that the report shows, besides the CPU time. */
  public List<Figure> figures() {
    if (perSecond() > 0) {
      return List.of(Figure.MEDIAN, Figure.P99);
    }
    return List.of(this == SINGLE ? Figure.MEDIAN : Figure.RATE);
  }

  /** The entrants with which raftlog is compared. */
  public List<Entrant> rivals() {
    return switch (section) {
      case APPENDS -> List.of(Entrant.KAFKA, Entrant.KAFKA_FSYNC, Entrant.JGROUPS);
      case CLIENTS, PIPELINE, BACKLOGS, READS -> List.of(Entrant.KAFKA);
      case REQUESTS -> List.of(Entrant.PLAIN_APPEND);
      case EVENTS -> List.of(Entrant.POSTGRESQL);
    };
  }

  /** raftlog, followed by its rivals. */
  public List<Entrant> entrants() {
    return Stream.concat(Stream.of(Entrant.RAFTLOG), rivals().stream()).toList();
  }

  /** The name in messages, and of the row's log or topic. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
