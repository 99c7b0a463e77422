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
    description = "Import an exported log for one member of a new cluster, before its first start.")
final class ImportCommand extends Action {
  @Parameters(paramLabel = "FILE", description = "The file to read.")
  Path file = Path.of("");

  @Mixin final NewMember member = new NewMember();

  @Override
  Exit run(Terminal terminal) throws IOException {
    member.checkNames();
    LogBackup backup =
        LogBackup.importInto(RocksDbStorage.at(member.directory), member.cluster, member.id, file);
    StoredLogs.Summary.of(backup).print(terminal);
    terminal.text("Imported for node %s of cluster %s.".formatted(member.id, member.cluster));
    terminal.text(
        "Import the same file for every member. Then start them all with log(\"%s\") in the builder."
            .formatted(backup.logId()));
    terminal.text(NewMember.OFFSET_WARNING);
    return Exit.OK;
  }
}
