package io.raftlog.cli;

import io.raftlog.ClusterBackup;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "restore",
    description = "Restore a backup for one member of a new cluster, before its first start.")
final class RestoreCommand extends Action {

  @Parameters(paramLabel = "FILE", description = "The file to read.")
  Path file = Path.of("");

  @Mixin final NewMember member = new NewMember();

  @Override
  Exit run(Terminal terminal) throws IOException {
    ClusterBackup backup =
        ClusterBackup.restore(RocksDbStorage.at(member.directory), member.cluster, member.id, file);
    BackupSummary.of(backup).print(terminal);
    terminal.text("Restored for node %s of cluster %s.".formatted(member.id, member.cluster));
    terminal.text("Restore the same file for every member. Then start them all.");
    terminal.text(NewMember.OFFSET_WARNING);
    return Exit.OK;
  }
}
