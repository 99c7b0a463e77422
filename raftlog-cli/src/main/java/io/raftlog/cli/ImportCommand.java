package io.raftlog.cli;

import io.raftlog.LogBackup;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "import",
    description = "Store an export for one member of a new cluster, before its first start.")
final class ImportCommand extends Action {
  @Parameters(paramLabel = "FILE")
  Path file = Path.of("");

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIRECTORY",
      description = "The member's data directory, in its final place.")
  Path directory = Path.of("");

  @Option(
      names = "--cluster",
      required = true,
      paramLabel = "NAME",
      description = "The new cluster.")
  String cluster = "";

  @Option(names = "--id", required = true, paramLabel = "ID", description = "The member's node id.")
  String id = "";

  @Override
  Exit run(Terminal terminal) throws IOException {
    LogBackup backup = LogBackup.importInto(RocksDbStorage.at(directory), cluster, id, file);
    StoredLogs.Summary.of(backup).print(terminal);
    terminal.text("Imported for node " + id + " of cluster " + cluster + ".");
    terminal.text(
        "Import the same file for every member. Then start them all with log(\""
            + backup.logId()
            + "\") in the builder.");
    return Exit.OK;
  }
}
