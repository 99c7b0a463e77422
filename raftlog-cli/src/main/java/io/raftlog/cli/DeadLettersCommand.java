package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.Bytes;
import io.raftlog.admin.internal.protocol.DeadLetterView;
import io.raftlog.admin.internal.protocol.GroupsView;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.admin.internal.protocol.RecordView;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.Words;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "dead-letters",
    description = "List the pending dead letters with their root cause and state.")
final class DeadLettersCommand extends Subcommand {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "LOG",
      description = "Show only the records that failed in this log. Default: all logs.")
  @Nullable String onlyLog;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "Show only this consumer group. Default: all groups.")
  @Nullable String onlyGroup;

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "COUNT",
      description = "The maximum number of dead letters of each group, oldest first. Default: 100.")
  long limit = 100;

  record Listed(String log, String name, String deadLetterLog, DeadLetterView letter) {}

  @Override
  Exit run(Terminal terminal) throws IOException {
    Cluster cluster = connection.open(terminal);
    GroupsView view = cluster.any(node -> node.call(Endpoint.Query.of(Route.GROUPS)));
    // Match the LOG argument against the dead-letter log too. An operator who names that log would
    // otherwise be told that there are no dead letters.
    List<GroupsView.DeadLetters> groups =
        view.deadLetters().stream()
            .filter(
                each ->
                    onlyLog == null
                        || each.log().equals(onlyLog)
                        || each.deadLetterLog().equals(onlyLog))
            .filter(each -> onlyGroup == null || each.name().equals(onlyGroup))
            .toList();
    for (GroupsView.DeadLetters group : groups) {
      print(cluster, group, terminal);
    }
    if (!view.unmeasured().isEmpty()) {
      throw new Failure(
          Exit.UNAVAILABLE,
          "the list may be incomplete, because the node could not read %s in time, including %s; repeat the command"
              .formatted(Words.count(view.unmeasured().size(), "log"), view.unmeasured().get(0)));
    }
    if (groups.isEmpty()) {
      rejectMistypedNames(cluster, view);
      terminal.text("There are no pending dead letters.");
    }
    return Exit.OK;
  }

  private void rejectMistypedNames(Cluster cluster, GroupsView view) {
    if (onlyLog != null) {
      var unused = Place.current(cluster, onlyLog);
      if (onlyGroup != null && view.group(onlyLog, onlyGroup).isEmpty()) {
        throw ProblemException.ofUnknownGroup(onlyLog, onlyGroup);
      }
    }
  }

  private void print(Cluster cluster, GroupsView.DeadLetters group, Terminal terminal) {
    List<List<?>> rows = new ArrayList<>();
    long from = 0;
    DeadLetterView.Causes causes = null;
    while (rows.size() < limit && from < group.endOffset()) {
      Endpoint.Query<DeadLetterView.Page> query =
          Endpoint.Query.of(Route.DEAD_LETTERS)
              .with("log", group.log())
              .with("name", group.name())
              .with("letters", group.deadLetterLog())
              .with("from", from)
              .with("causes", from == 0 && !terminal.json)
              .with("limit", Math.min(limit - rows.size(), Protocol.MAX_RECORDS))
              .with("shorten", terminal.json ? null : RecordFormat.SUMMARY_BYTES);
      DeadLetterView.Page page = cluster.any(node -> node.call(query));
      for (DeadLetterView letter : page.letters()) {
        terminal.data(new Listed(group.log(), group.name(), group.deadLetterLog(), letter));
        rows.add(row(letter));
      }
      causes = causes == null ? page.causes() : causes;
      from = page.nextOffset();
      if (from >= page.endOffset()) {
        break;
      }
      terminal.progress("at offset %s of %s".formatted(from, page.endOffset()));
    }
    terminal.text(
        "Group %s of log %s has %s in %s:"
            .formatted(
                group.name(),
                group.log(),
                Words.count(group.count(), "pending dead letter"),
                group.deadLetterLog()));
    if (causes != null) {
      printCauses(causes, terminal);
    }
    terminal.table("OFFSET TIME SOURCE-OFFSET KEY STATE ROOT-CAUSE", rows);
    if (rows.size() == limit && limit < group.count()) {
      terminal.note(
          "listed the oldest %s of %s; raise --limit to see more".formatted(limit, group.count()));
    }
    terminal.text("");
  }

  private static void printCauses(DeadLetterView.Causes causes, Terminal terminal) {
    terminal.table(
        "COUNT FIRST-OFFSET CAUSE",
        causes.counts().stream()
            .map(
                each ->
                    List.of(
                        each.count(),
                        each.firstOffset(),
                        each.name().isEmpty() ? "unknown" : each.name()))
            .toList());
    if (causes.uncountedFrom() != null) {
      terminal.text(
          "The causes from offset %s on were not counted.".formatted(causes.uncountedFrom()));
    }
    terminal.text("");
  }

  private static List<?> row(DeadLetterView letter) {
    RecordView record = letter.record();
    Bytes key = record.key();
    String state = state(letter);
    return Arrays.asList(
        record.offset(),
        Values.time(record.timestamp()),
        letter.sourceOffset(),
        key == null ? null : RecordFormat.shownKey(key),
        state,
        letter.rootCause() + (letter.frame() == null ? "" : " at " + letter.frame()));
  }

  private static String state(DeadLetterView letter) {
    if (!letter.failedAgainIn().isEmpty()) {
      return "failed again in " + String.join(", ", letter.failedAgainIn());
    }
    return Words.of(letter.state())
        + (letter.committedBy().isEmpty() ? "" : " by " + String.join(", ", letter.committedBy()));
  }
}
