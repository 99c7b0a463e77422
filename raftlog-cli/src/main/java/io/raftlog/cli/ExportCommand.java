package io.raftlog.cli;

import io.raftlog.LogBackup;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.backup.BackupTarget;
import io.raftlog.internal.backup.LogImport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "export",
    description = "Copy a log to a file, from a running node or a stopped one.")
final class ExportCommand extends Action {

  @Mixin final Connection connection = new Connection();

  @Parameters(index = "0", paramLabel = "LOG", description = "The name of the log.")
  String log = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The local file to write, which must not exist, or - for standard output.")
  Path file = Path.of("");

  @Option(
      names = "--dir",
      paramLabel = "DIRECTORY",
      description = "Read a stopped node's directory, including uncommitted records.")
  @Nullable Path directory;

  @Option(
      names = "--local",
      description = "Export the node's own replica, which needs no leader but may lag.")
  boolean local;

  @Override
  Exit run(Terminal terminal) throws IOException {
    if (directory != null && (local || !connection.nodes.isEmpty())) {
      throw new Failure(Exit.USAGE, "--dir cannot be combined with --node or --local");
    }
    boolean isPiped = file.toString().equals("-");
    // The partial file is deleted after Ctrl-C too.
    BackupTarget target =
        isPiped
            ? BackupTarget.of(terminal.bytes())
            : BackupTarget.of(file, partial -> partial.toFile().deleteOnExit());
    LogBackup backup =
        directory == null ? download(terminal, target) : fromDirectory(directory, terminal, target);
    if (isPiped) {
      terminal.note(
          "exported %s from offset %s to %s, checksum %s"
              .formatted(log, backup.startOffset(), backup.endOffset(), backup.checksum()));
      return Exit.OK;
    }
    StoredLogs.Summary.of(backup).print(terminal);
    terminal.text("Wrote %s, %s.".formatted(file, Words.size(Files.size(file))));
    return Exit.OK;
  }

  private LogBackup fromDirectory(Path path, Terminal terminal, BackupTarget target)
      throws IOException {
    try (StoredLogs logs = new StoredLogs(path, terminal)) {
      return logs.export(log, target);
    }
  }

  private LogBackup download(Terminal terminal, BackupTarget target) throws IOException {
    Cluster cluster = connection.open(terminal);
    Endpoint.Query<InputStream> query =
        Endpoint.Query.of(Route.EXPORT).with("log", log).with("local", local);
    return target.write(
        (name, out) -> {
          try (InputStream in = new Download(cluster, query, log, out, terminal)) {
            return LogImport.verify(name, in);
          }
        });
  }
}
