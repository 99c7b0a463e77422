package io.raftlog.cli;

import io.raftlog.admin.internal.NodeView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "logs", description = "List, create or delete logs.")
final class LogsCommand extends Action {
  @Mixin final Connection connection = new Connection();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description = "list (default) | create LOG | delete LOG")
  String action = "list";

  @Parameters(index = "1..*", hidden = true)
  List<String> operands = new ArrayList<>();

  @Option(
      names = "--keep-for",
      paramLabel = "TIME",
      description = "create: keep records this long, such as 7d. Default: for ever.")
  @Nullable Duration age;

  @Option(
      names = {"--min-size", "--keep-size"},
      paramLabel = "SIZE",
      description = "create: keep at least this much, however old, such as 1GiB.")
  @Nullable String minSize;

  @Option(
      names = "--max-size",
      paramLabel = "SIZE",
      description = "create: never keep more than this, however young, such as 50GiB.")
  @Nullable String maxSize;

  @Option(names = "--no-compression", description = "create: store the records as they are.")
  boolean noCompression;

  @Option(names = "--yes", description = "Confirm a deletion.")
  boolean yes;

  @Override
  Exit run(Terminal terminal) throws IOException {
    if ((age != null || minSize != null || maxSize != null) && !action.equals("create")) {
      throw new Failure(Exit.USAGE, "--keep-for, --min-size and --max-size are only for create");
    }
    if (noCompression && !action.equals("create")) {
      throw new Failure(Exit.USAGE, "--no-compression is only for create");
    }
    switch (action) {
      case "list" -> list(terminal);
      case "create" -> create(terminal);
      case "delete" -> delete(terminal);
      default ->
          throw new Failure(Exit.USAGE, "expected list, create or delete, not '" + action + "'");
    }
    return Exit.OK;
  }

  private void list(Terminal terminal) throws IOException {
    expect("list", operands);
    List<NodeView.Log> logs = connection.open(terminal).any(node -> node.status(null)).logs();
    logs.forEach(terminal::data);
    terminal.table(
        "LOG LEADER START END SUBSCRIPTIONS",
        logs.stream()
            .map(
                log ->
                    Arrays.asList(
                        log.log(),
                        log.leader(),
                        log.startOffset(),
                        log.endOffset(),
                        log.subscriptions().size()))
            .toList());
  }

  static long positive(String option, long value) {
    if (value == 0) {
      throw new Failure(Exit.USAGE, option + " must be more than 0");
    }
    return value;
  }

  private void create(Terminal terminal) throws IOException {
    expect("create LOG", operands);
    if (minSize != null && Values.lacksUnit(minSize)) { // earlier versions took it, so no refusal
      terminal.note(
          "--min-size "
              + minSize
              + " has no unit, so it means bytes; `raftlog retention` changes it");
    }
    NodeView.LogChange done =
        send(
            Endpoint.Query.of("logs/create")
                .with("keepMillis", age == null ? null : positive("--keep-for", age.toMillis()))
                .with("noCompression", noCompression ? "true" : null)
                // Older nodes know minBytes only by this name.
                .with(
                    "keepBytes",
                    minSize == null ? null : positive("--min-size", Values.bytes(minSize)))
                .with(
                    "maxBytes",
                    maxSize == null
                        ? null
                        : positive("--max-size", Values.limit("--max-size", maxSize))),
            terminal);
    NodeView.Kept kept = done.retention();
    if (maxSize != null && kept == null) {
      throw new Failure(
          Exit.FAILED,
          "log "
              + done.log()
              + " exists now, but the node runs an older version and has ignored --max-size; update all nodes, then set it with `raftlog retention`");
    }
    terminal.text(
        "Log "
            + done.log()
            + (done.existed() ? " exists already, and keeps its options." : " is created.")
            + (kept == null ? "" : " " + describe(kept)));
  }

  private static String describe(NodeView.Kept kept) {
    Long millis = kept.keepMillis();
    Long minBytes = kept.minBytes();
    Long maxBytes = kept.maxBytes();
    List<String> parts = new ArrayList<>();
    if (millis != null && millis > 0) {
      parts.add("records for " + Values.text(Duration.ofMillis(millis)));
    }
    if (minBytes != null && minBytes > 0) {
      parts.add("at least the newest " + Values.size(minBytes));
    }
    if (parts.isEmpty()) {
      parts.add(minBytes == null ? "all records" : "only the records that are still needed");
    }
    return "It keeps "
        + String.join(" and ", parts)
        + (maxBytes == null ? "." : ", but never more than " + Values.size(maxBytes) + ".");
  }

  private void delete(Terminal terminal) throws IOException {
    expect("delete LOG", operands);
    confirm(yes, "this deletes all records of " + operands.get(0) + " on every node");
    NodeView.LogChange done = send(Endpoint.Query.of("logs/delete"), terminal);
    terminal.text("Log " + done.log() + (done.existed() ? " is deleted." : " does not exist."));
  }

  private NodeView.LogChange send(Endpoint.Query query, Terminal terminal) throws IOException {
    NodeView.LogChange done =
        connection
            .open(terminal)
            .any(node -> node.post(query.with("log", operands.get(0)), NodeView.LogChange.class));
    terminal.data(done);
    return done;
  }
}
