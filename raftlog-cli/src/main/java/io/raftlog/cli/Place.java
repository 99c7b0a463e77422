package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.admin.internal.protocol.Route;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * A place in a log that an operator has specified, for example as an offset or a time. Holds the
 * resulting offset, and the log's status at the time when the place was resolved.
 *
 * @param interpretation a sentence for a preview that says how a time or an age was understood;
 *     empty for other places
 */
record Place(NodeView.Log log, long offset, String interpretation) {
  static final String ACCEPTED_FORMATS =
      "start, end, an offset, an age such as 1h30m, " + Values.TIME_FORMATS;

  Place(NodeView.Log log, long offset) {
    this(log, offset, "");
  }

  static Place find(Cluster cluster, String log, String text) {
    if (!text.matches("[0-9]+|start|end")) {
      return at(cluster, log, text);
    }
    NodeView.Log status = current(cluster, log);
    long offset =
        switch (text) {
          case "start" -> status.startOffset();
          case "end" -> status.endOffset();
          default -> Values.offset(text);
        };
    if (offset > status.endOffset()) {
      // A mistyped offset must not become a future time, which would mean the end of the log.
      if (text.matches(Values.EPOCH_MILLIS) && offset <= System.currentTimeMillis()) {
        return at(cluster, log, text);
      }
      throw ProblemException.ofOffsetBeyondEnd(log, offset, status.endOffset());
    }
    return new Place(status, offset);
  }

  /** Returns the place of the first retained record at or after a time. */
  private static Place at(Cluster cluster, String log, String text) {
    Instant time = time(text);
    NodeView.Current current = queryLog(cluster, log, time);
    NodeView.Log status = current.status();
    return new Place(
        status,
        Math.max(status.startOffset(), Objects.requireNonNull(current.offsetAtTime())),
        ". '%s' means %s".formatted(text, spellOut(text, time)));
  }

  private static String spellOut(String text, Instant time) {
    String exact = Values.time(time.toEpochMilli());
    if (Values.isAge(text)) {
      return "%s ago, at %s"
          .formatted(Values.words(Values.duration(Values.withoutAgo(text))), exact);
    }
    return time.isAfter(Instant.now()) ? exact + ", which is in the future" : exact;
  }

  /** Returns the log's status, which includes everything that was committed before this call. */
  static NodeView.Log current(Cluster cluster, String log) {
    return queryLog(cluster, log, null).status();
  }

  private static NodeView.Current queryLog(Cluster cluster, String log, @Nullable Instant time) {
    Endpoint.Query<NodeView.Current> query =
        Endpoint.Query.of(Route.LOG)
            .with("log", log)
            .with("sinceMillis", time == null ? null : Math.max(0, time.toEpochMilli()));
    return cluster.any(node -> node.call(query));
  }

  private static Instant time(String text) {
    try {
      return Values.instant(text);
    } catch (TypeConversionException e) {
      throw new Failure(Exit.USAGE, "'%s' is not %s".formatted(text, ACCEPTED_FORMATS));
    }
  }
}
