package io.raftlog.cli;

import io.raftlog.ClusterBackup;
import io.raftlog.LogBackup;
import io.raftlog.NodeStartException;
import io.raftlog.internal.backup.ClusterArchive;
import io.raftlog.internal.backup.restore.FolderCheck;
import io.raftlog.internal.backup.restore.Period;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "verify", description = "Check a stopped node's directory, a backup or an export.")
final class VerifyCommand extends Action {
  private static final String MOUNT_ADVICE = "check the path, and that its volume is mounted";

  @Parameters(
      paramLabel = "PATH",
      description = "A data directory, a backup folder or file, or an export.")
  Path path = Path.of("");

  private final List<StoredLogs.Summary> intact = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private @Nullable String checksum;
  private @Nullable List<Period> periods;
  private @Nullable List<Period.Writer> clusters;

  /**
   * The result of a verification. The checksum equals the one that {@code backup} or {@code export}
   * printed for the file.
   */
  record Report(
      boolean intact,
      List<String> problems,
      List<StoredLogs.Summary> logs,
      @Nullable String checksum,
      @Nullable List<Period> periods,
      @Nullable List<Period.Writer> clusters) {}

  @Override
  Exit run(Terminal terminal) throws IOException {
    checkExists(path);
    if (!Files.isDirectory(path)) {
      verifyFile(terminal);
    } else if (FolderCheck.isBackupFolder(path)) {
      verifyFolder(terminal);
    } else if (Files.notExists(path.resolve("identity"))) {
      throw new Failure(
          Exit.FAILED,
          "%s is not a node's data directory, and has no restore point of a backup folder; %s"
              .formatted(path, MOUNT_ADVICE));
    } else {
      verifyDirectory(terminal);
    }
    terminal.data(new Report(problems.isEmpty(), problems, intact, checksum, periods, clusters));
    if (!intact.isEmpty()) {
      StoredLogs.Summary.printTable(intact, terminal);
    }
    if (checksum != null) {
      terminal.text("Checksum: " + checksum);
    }
    problems.forEach(problem -> terminal.text("PROBLEM: " + problem));
    if (!problems.isEmpty()) {
      return Exit.PROBLEM_FOUND;
    }
    terminal.text("No damage found.");
    return Exit.OK;
  }

  /** A backup folder is missing while its volume is not mounted. */
  static void checkExists(Path path) {
    if (!Files.isDirectory(path) && Files.notExists(path)) {
      throw new Failure(
          Exit.FAILED, "%s: no such file or directory; %s".formatted(path, MOUNT_ADVICE));
    }
  }

  private void verifyFile(Terminal terminal) throws FileSystemException {
    try {
      if (ClusterArchive.isArchive(path)) {
        ClusterBackup backup = ClusterBackup.verify(path);
        checksum = backup.checksum();
        backup.logs().forEach(log -> intact.add(StoredLogs.Summary.of(log.contents())));
        backup.omissions().forEach(omission -> terminal.note("LEFT OUT: " + omission));
      } else {
        intact.add(StoredLogs.Summary.of(LogBackup.verify(path)));
        checksum = intact.get(0).checksum();
      }
    } catch (FileSystemException e) {
      throw e; // Do not report corruption, because the file is only missing or inaccessible.
    } catch (IOException e) {
      problems.add(Failure.describe(e));
    }
  }

  private void verifyFolder(Terminal terminal) throws IOException {
    FolderCheck check = FolderCheck.of(path, terminal::progress);
    periods = check.periods();
    clusters = check.clusters();
    problems.addAll(check.problems());
    terminal.table(
        "LOG FROM TO LAST-POINT END CLUSTER",
        check.periods().stream()
            .map(
                each ->
                    row(
                        each.log(),
                        each.fromMillis(),
                        each.toMillis(),
                        each.lastPoint(),
                        each.endOffset(),
                        each.cluster()))
            .toList());
    if (check.clusters().size() > 1) {
      terminal.text("");
      terminal.text(
          "%s clusters have written to this folder. A restore without --at uses the last:"
              .formatted(check.clusters().size()));
      terminal.table(
          "CLUSTER FROM TO LAST-POINT LOGS APPENDED-RECORDS",
          check.clusters().stream()
              .map(
                  each ->
                      row(
                          each.cluster(),
                          each.fromMillis(),
                          each.toMillis(),
                          each.lastPoint(),
                          each.logs(),
                          each.appendedRecords()))
              .toList());
    }
    check.omissions().forEach(omission -> terminal.note("LEFT OUT: " + omission));
  }

  /** Shows no times for a period that has only one point, which is restored by its name. */
  private static List<Object> row(String name, long fromMillis, long toMillis, Object... rest) {
    List<Object> row = new ArrayList<>(List.of(name));
    row.add(toMillis < fromMillis ? "-" : Values.time(fromMillis));
    row.add(toMillis < fromMillis ? "-" : Values.time(toMillis));
    row.addAll(List.of(rest));
    return row;
  }

  private void verifyDirectory(Terminal terminal) throws IOException {
    try (StoredLogs logs = new StoredLogs(path, terminal)) {
      terminal.text(
          "Node %s of cluster %s".formatted(logs.directory.nodeId(), logs.directory.clusterId()));
      logs.catalogProblem().ifPresent(problems::add);
      for (String log : logs.names()) {
        try {
          intact.add(logs.verify(log));
        } catch (StorageException | NodeStartException e) {
          problems.add(logs.describe(log, e) + " [" + log + "]");
        }
      }
    } catch (StorageException | NoSuchFileException e) {
      problems.add(Failure.describe(e));
    } catch (NodeStartException e) {
      if (e.reason() != NodeStartException.Reason.CORRUPTED) {
        throw e;
      }
      problems.add(Failure.describe(e));
    }
  }
}
