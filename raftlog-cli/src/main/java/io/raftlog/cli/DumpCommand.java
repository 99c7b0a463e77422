package io.raftlog.cli;

import com.google.gson.JsonObject;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.admin.internal.protocol.RecordView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "dump",
    description = "Print the records in a stopped node's directory. Changes nothing.")
final class DumpCommand extends Action {
  @Mixin final RecordFormat format = new RecordFormat();

  @Parameters(index = "0", paramLabel = "DIRECTORY", description = "The node's data directory.")
  Path directory = Path.of("");

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "LOG",
      description = "The log to print. If omitted, the logs are listed.")
  @Nullable String log;

  @Option(
      names = "--from",
      paramLabel = "OFFSET",
      description = "The first offset to print. Default: the first stored record.")
  long from;

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "COUNT",
      description = "The maximum number of records to print. Default: all.")
  long limit = Long.MAX_VALUE;

  private boolean hasWarned;

  record Contents(String cluster, String node, Set<String> logs) {}

  @Override
  Exit run(Terminal terminal) throws IOException {
    try (StoredLogs logs = new StoredLogs(directory, terminal)) {
      if (log == null) {
        Contents contents =
            new Contents(logs.directory.clusterId(), logs.directory.nodeId().value(), logs.names());
        terminal.data(contents);
        terminal.table(
            "CLUSTER NODE LOG",
            logs.names().stream()
                .map(name -> List.of(contents.cluster(), contents.node(), name))
                .toList());
      } else {
        logs.open(log)
            .forEach(
                from,
                limit,
                (record, committed) -> print(RecordView.of(record), committed, terminal));
      }
    }
    return Exit.OK;
  }

  private void print(RecordView record, boolean committed, Terminal terminal) {
    if (terminal.json && !format.raw) {
      JsonObject json = Protocol.JSON.toJsonTree(record).getAsJsonObject();
      json.addProperty("knownCommitted", committed);
      terminal.data(json);
      return;
    }
    if (!committed && !hasWarned) {
      hasWarned = true;
      terminal.note(
          "from offset %s on, the directory does not show whether records were committed"
              .formatted(record.offset()));
    }
    format.print(record, terminal);
  }
}
