package io.raftlog.cli;

import io.raftlog.LogBackup;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "import",
    description = "Store an export for one member of a new cluster, before its first start.")
final class ImportCommand extends Action {
  @Parameters(paramLabel = "FILE")
  Path file = Path.of("");

  @Mixin final NewMember member = new NewMember();

  @Override
  Exit run(Terminal terminal) throws IOException {
    LogBackup backup =
        LogBackup.importInto(RocksDbStorage.at(member.directory), member.cluster, member.id, file);
    StoredLogs.Summary.of(backup).print(terminal);
    terminal.text("Imported for node " + member.id + " of cluster " + member.cluster + ".");
    terminal.text(
        "Import the same file for every member. Then start them all with log(\""
            + backup.logId()
            + "\") in the builder.");
    terminal.text(NewMember.OFFSET_WARNING);
    return Exit.OK;
  }
}
