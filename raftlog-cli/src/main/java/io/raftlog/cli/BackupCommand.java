package io.raftlog.cli;

import io.raftlog.BackupRun;
import io.raftlog.ClusterBackup;
import io.raftlog.admin.internal.protocol.BackupView;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.backup.BackupFile;
import io.raftlog.internal.backup.StoppedBackup;
import io.raftlog.internal.backup.folder.BackupFolder;
import io.raftlog.internal.shared.FolderLocations;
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
    description = "Add a restore point to the members' backup folder, or copy all logs to a file.")
final class BackupCommand extends Action {

  @Mixin final Connection connection = new Connection();

  @Parameters(
      paramLabel = "FOLDER|FILE",
      description = {
        "FOLDER: the backup folder that the members are configured with, as this host sees it. A member adds the point, and the command checks that it has arrived in FOLDER.",
        "FILE: a new ZIP file on this host, for a full copy."
      })
  String destination = "";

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

  @Option(
      names = "--take-over",
      description =
          "Make this cluster the owner of FOLDER, once after a restore. Fails while the earlier cluster still writes to it.")
  boolean takeOver;

  @Override
  Exit run(Terminal terminal) throws IOException {
    if (directories.isEmpty() ? salvage : !connection.nodes.isEmpty()) {
      throw new Failure(
          Exit.USAGE, "--salvage needs --dir, and --dir cannot be combined with --node");
    }
    if (destination.equals("-")) {
      throw new Failure(
          Exit.USAGE,
          "cannot write a backup to standard output, because it is read back for verification; specify a file");
    }
    Path file = FolderLocations.parse(destination);
    if (destination.endsWith("/") || Files.isDirectory(file)) {
      return addPoint(file, terminal);
    }
    if (takeOver) {
      throw new Failure(
          Exit.USAGE,
          "--take-over needs a backup folder, but %s is no directory".formatted(destination));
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

  private Exit addPoint(Path folder, Terminal terminal) throws IOException {
    if (!directories.isEmpty()) {
      throw new Failure(
          Exit.USAGE, "--dir writes a ZIP file, but %s is a folder".formatted(destination));
    }
    if (takeOver && new BackupFolder(folder).hours().isEmpty()) {
      // The member would take its configured folder, which the user may not mean.
      throw new Failure(
          Exit.FAILED,
          "nothing was taken over, because %s has no restore points; pass the members' folder as this host sees it, or leave out --take-over to begin an empty folder"
              .formatted(destination));
    }
    Route<BackupView.Run> route = takeOver ? Route.TAKE_OVER_BACKUP : Route.ADD_RESTORE_POINT;
    BackupView.Run run = connection.open(terminal).any(node -> node.call(Endpoint.Query.of(route)));
    if (!contains(folder, run)) {
      throw new Failure(
          Exit.FAILED,
          "%s did not receive a restore point: node %s has added it to its configured folder %s. Pass that folder as this host sees it, or the name of a ZIP file for a copy on this host"
              .formatted(destination, run.node(), run.folder()));
    }
    terminal.data(run);
    run.omissions().forEach(omission -> terminal.text("LEFT OUT: " + omission));
    for (BackupRun.Gap gap : run.gaps()) {
      terminal.text(
          "LEFT OUT: offsets %s to %s of log %s were trimmed before they were backed up"
              .formatted(gap.fromOffset(), gap.toOffset() - 1, gap.logId()));
    }
    terminal.text(
        "Node %s added %s, %s. Restore point %s is complete until %s."
            .formatted(
                run.node(),
                Words.count(run.addedRecords(), "record"),
                Words.size(run.addedBytes()),
                run.point(),
                Values.time(run.timeMillis() - 1)));
    return Exit.OK;
  }

  private static boolean contains(Path folder, BackupView.Run run) throws IOException {
    List<BackupFolder.Hour> hours = new BackupFolder(folder).hours();
    for (int i = hours.size() - 1; i >= 0; i--) {
      if (hours.get(i).points().stream().anyMatch(point -> point.name().equals(run.point()))) {
        return true;
      }
    }
    return false;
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
