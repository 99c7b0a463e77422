package io.raftlog.cli;

import io.raftlog.ClusterBackup;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.backup.BackupFile;
import io.raftlog.internal.backup.StoppedBackup;
import io.raftlog.rocksdb.StoppedDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "backup",
    description = "Copy all logs to one file, from a running cluster or from stopped nodes.")
final class BackupCommand extends Action {

  @Mixin final Connection connection = new Connection();

  @Parameters(paramLabel = "FILE", description = "The local file to write; it must not exist.")
  Path file = Path.of("");

  @Option(
      names = "--dir",
      paramLabel = "DIRECTORY",
      description =
          "Read a stopped node's directory, including uncommitted records. Repeat for each surviving node; the newest replica of each log is used.")
  List<Path> directories = new ArrayList<>();

  @Option(
      names = "--salvage",
      description =
          "With --dir: truncate each log before its first corrupted entry. Later records are lost.")
  boolean salvage;

  @Override
  Exit run(Terminal terminal) throws IOException {
    if (directories.isEmpty() ? salvage : !connection.nodes.isEmpty()) {
      throw new Failure(
          Exit.USAGE, "--salvage needs --dir, and --dir cannot be combined with --node");
    }
    if (file.toString().equals("-")) {
      throw new Failure(
          Exit.USAGE,
          "cannot write a backup to standard output, because it is read back for verification; specify a file");
    }
    ClusterBackup backup;
    try (BackupFile target = new BackupFile(file)) {
      // Delete the partial file even if the user presses Ctrl-C.
      target.partial().toFile().deleteOnExit();
      backup =
          directories.isEmpty()
              ? download(terminal, target)
              : fromDirectories(List.of(), target.stream());
      target.publish();
    }
    BackupSummary.of(backup).print(terminal);
    terminal.text("Wrote %s, %s.".formatted(file, Words.size(Files.size(file))));
    return Exit.OK;
  }

  private ClusterBackup download(Terminal terminal, BackupFile target) throws IOException {
    Cluster cluster = connection.open(terminal);
    try (InputStream in =
        new Download(cluster, Endpoint.Query.of(Route.BACKUP), null, target.stream(), terminal)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    terminal.progress("verifying the download");
    return ClusterBackup.verify(target.partial());
  }

  /** Recursively opens the remaining directories, and writes the backup once all are open. */
  private ClusterBackup fromDirectories(List<StoppedDirectory> open, OutputStream out)
      throws IOException {
    if (open.size() < directories.size()) {
      try (StoppedDirectory next = StoppedDirectory.open(directories.get(open.size()))) {
        List<StoppedDirectory> more = new ArrayList<>(open);
        more.add(next);
        return fromDirectories(more, out);
      }
    }
    List<String> clusters = open.stream().map(StoppedDirectory::clusterId).distinct().toList();
    if (clusters.size() > 1) {
      throw new Failure(Exit.FAILED, "the directories belong to different clusters: " + clusters);
    }
    List<StoppedBackup.Source> sources =
        open.stream().map(each -> new StoppedBackup.Source(each.logIds(), each::log)).toList();
    return StoppedBackup.write(clusters.get(0), sources, salvage, out);
  }
}
