package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.admin.internal.protocol.RecordView;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.TraceView;
import io.raftlog.admin.internal.protocol.Words;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "trace",
    description =
        "Show what each consumer group has done with a record, or with the records of a key.")
final class TraceCommand extends Action {
  /** The number of records that are searched without {@code --from} or {@code --since}. */
  private static final long DEFAULT_RANGE = 1_000_000;

  @Mixin final Connection connection = new Connection();

  @Parameters(paramLabel = "LOG", description = "The name of the log.")
  String log = "";

  @Option(
      names = "--key",
      converter = SearchText.class,
      paramLabel = "KEY",
      description = "The key to trace. Write a binary key as base64:DATA.")
  @Nullable String key;

  @Option(
      names = "--offset",
      paramLabel = "OFFSET",
      description = "Trace the record at this offset, instead of a key.")
  @Nullable Long offset;

  @Option(
      names = "--from",
      paramLabel = "OFFSET",
      description =
          "Search back to this offset. Default: the newest 1,000,000 records, or all with a key index.")
  @Nullable Long from;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Search back to this age or time, such as 1h30m or 2026-01-31.")
  @Nullable Instant since;

  @Option(
      names = "--before",
      paramLabel = "OFFSET",
      description = "Search only before this offset. Default: the end of the log.")
  @Nullable Long before;

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "COUNT",
      description = "Stop after this many matches, at most 1,000. Default: 100.")
  long limit = 100;

  @Option(
      names = "--local",
      description = "Read the node's own replicas, which needs no leader but may lag.")
  boolean local;

  @Override
  Exit run(Terminal terminal) throws IOException {
    if ((key == null) == (offset == null)) {
      throw new Failure(Exit.USAGE, "specify either --key or --offset");
    }
    if (offset != null && (from != null || since != null || before != null)) {
      throw new Failure(Exit.USAGE, "--offset cannot be combined with --from, --since or --before");
    }
    if (from != null && since != null) {
      throw new Failure(Exit.USAGE, "--from and --since cannot be combined");
    }
    if (limit < 1 || limit > Protocol.MAX_RECORDS) {
      throw new Failure(
          Exit.USAGE,
          "--limit must be from 1 to %s, but was %s".formatted(Protocol.MAX_RECORDS, limit));
    }
    Cluster cluster = connection.open(terminal);
    Endpoint.Query<TraceView> query =
        Endpoint.Query.of(offset == null ? Route.TRACE : Route.TRACE_OFFSET)
            .with("log", log)
            .with("key", key)
            .with("offset", offset)
            .with("local", local)
            .with("sinceMillis", since == null ? null : Math.max(0, since.toEpochMilli()))
            .with("shorten", terminal.json ? null : RecordFormat.SUMMARY_BYTES);
    TraceView trace = page(cluster, query.with("from", from).with("before", before), limit);
    Long lowest =
        from == null && since == null
            ? Long.valueOf(Math.max(0, trace.toOffset() - DEFAULT_RANGE))
            : from;
    while (trace.more() && trace.records().size() < limit) {
      terminal.progress(
          "searched back to offset %s, found %s"
              .formatted(trace.fromOffset(), Words.count(trace.records().size(), "record")));
      trace =
          trace.withEarlier(
              page(
                  cluster,
                  query.with("from", lowest).with("before", trace.fromOffset()),
                  limit - trace.records().size()));
    }
    terminal.data(trace);
    trace.records().forEach(match -> print(match, terminal));
    if (offset == null) {
      printRange(trace, terminal);
    }
    printCaveats(trace, terminal);
    return Exit.OK;
  }

  private TraceView page(Cluster cluster, Endpoint.Query<TraceView> range, long maxMatches) {
    Endpoint.Query<TraceView> query = range.with("limit", maxMatches);
    String timeoutParameter = "timeoutMillis=" + connection.timeout.toMillis();
    if (query.encoded().length() + timeoutParameter.length() > Protocol.MAX_URI_CHARS) {
      throw new Failure(
          Exit.USAGE,
          "the key is too long for a request; find its records with `raftlog read --key`, and trace each with --offset");
    }
    try {
      return cluster.any(node -> node.call(query));
    } catch (Failure e) {
      if (e.exit != Exit.UNAVAILABLE || local) {
        throw e;
      }
      throw new Failure(
          e.exit,
          e.getMessage()
              + ". If the log has no leader, add --local to trace the node's own replica");
    }
  }

  private static void print(TraceView.Match match, Terminal terminal) {
    RecordView record = match.record();
    terminal.text(
        "Offset %s%s  %s  %s"
            .formatted(
                record.offset(),
                match.replayOf() == null ? "" : " (replay of %s)".formatted(match.replayOf()),
                Values.time(record.timestamp()),
                RecordFormat.shown(record.payload())));
    if (match.groups().isEmpty()) {
      terminal.text("No consumer group receives this record.");
    } else {
      terminal.table(
          "GROUP SLICE STATE DETAIL",
          match.groups().stream()
              .map(
                  group ->
                      List.of(
                          group.name(),
                          group.slice(),
                          Words.of(group.outcome() == null ? group.state() : group.outcome()),
                          group.detail()))
              .toList());
    }
    terminal.text("");
  }

  private static void printRange(TraceView trace, Terminal terminal) {
    terminal.text(
        trace.fromOffset() == trace.toOffset()
            ? "Log %s has no records in the requested range.".formatted(trace.log())
            : "Found %s with this key in offsets %s to %s of log %s."
                .formatted(
                    Words.count(trace.records().size(), "record"),
                    trace.fromOffset(),
                    trace.toOffset() - 1,
                    trace.log()));
    if (trace.fromOffset() > trace.startOffset()) {
      terminal.text(
          "Offsets %s to %s were not searched; to search them, use --from %s --before %s."
              .formatted(
                  trace.startOffset(),
                  trace.fromOffset() - 1,
                  trace.startOffset(),
                  trace.fromOffset()));
    } else if (trace.startOffset() > 0) {
      terminal.text("The records before offset %s were trimmed.".formatted(trace.startOffset()));
    }
  }

  private static void printCaveats(TraceView trace, Terminal terminal) {
    if (hasState(trace, TraceView.State.COMMITTED)) {
      terminal.text(
          "A committed record that is not marked as skipped was handled, was passed by a seek, precedes the group's start, or has a dead letter that was trimmed or deleted.");
    }
    if (hasState(trace, TraceView.State.WAITING)) {
      terminal.text(
          "A waiting record may have been handled since the last commit, or before the group changed its slice count.");
    }
    trace.notes().forEach(note -> terminal.text("WARNING: " + note));
  }

  private static boolean hasState(TraceView trace, TraceView.State state) {
    return trace.records().stream()
        .flatMap(match -> match.groups().stream())
        .anyMatch(group -> group.state() == state);
  }
}
