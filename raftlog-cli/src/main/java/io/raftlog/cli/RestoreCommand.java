package io.raftlog.cli;

import io.raftlog.ClusterBackup;
import io.raftlog.internal.backup.folder.Point;
import io.raftlog.internal.backup.restore.RestoreTime;
import io.raftlog.internal.shared.FolderLocations;
import io.raftlog.internal.shared.SuggestedCommand;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "restore",
    description = "Restore a backup for a member of a new cluster, or one log of a stopped member.")
final class RestoreCommand extends Action {
  @Parameters(paramLabel = "BACKUP", description = "A backup folder or file.")
  Path backup = Path.of("");

  @Mixin final NewMember member = new NewMember();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "A time such as 2026-01-31T12:00Z, or the name of a restore point. Default without --log: the newest point.")
  @Nullable String at;

  @Option(
      names = "--log",
      paramLabel = "LOG",
      description = "Replace only this log in an existing directory. Requires --yes.")
  @Nullable String log;

  @Option(
      names = "--undo-trims",
      description = "Keep the log's later records, and undo only the trims after --at.")
  boolean undoTrims;

  @Option(names = "--yes", description = "Confirm the replacement of the log.")
  boolean yes;

  @Override
  Exit run(Terminal terminal) throws IOException {
    boolean isFolder = Files.isDirectory(backup);
    VerifyCommand.checkExists(backup);
    if (!isFolder && (at != null || undoTrims)) {
      throw new Failure(
          Exit.USAGE,
          "--at and --undo-trims need a backup folder, but %s is a file; unpack it if it contains a folder"
              .formatted(backup));
    }
    if (log == null ? undoTrims : isFolder && at == null) {
      throw new Failure(Exit.USAGE, log == null ? "--undo-trims needs --log" : "--log needs --at");
    }
    if (log == null) {
      member.checkNames();
    }
    Instant time = time();
    RestoreTime target = null;
    if (isFolder) {
      target = time == null ? RestoreTime.ofPoint(backup, at) : RestoreTime.of(backup, time);
    }
    if (log != null) {
      new LogRestore(log, member, terminal).run(backup, target, undoTrims, yes);
      return Exit.OK;
    }
    RocksDbStorage storage = RocksDbStorage.at(member.directory);
    String point = target == null ? null : target.point().file().name();
    ClusterBackup restored;
    if (time != null) {
      restored = ClusterBackup.restore(storage, member.cluster, member.id, backup, time);
    } else if (point != null) {
      restored = ClusterBackup.restore(storage, member.cluster, member.id, backup, point);
    } else {
      restored = ClusterBackup.restore(storage, member.cluster, member.id, backup);
    }
    BackupSummary.of(restored).print(terminal);
    terminal.text("Restored for node %s of cluster %s.".formatted(member.id, member.cluster));
    if (point == null) {
      terminal.text("Restore the same file for every member. Then start them all.");
    } else {
      terminal.note("the committed offsets are those of restore point " + point);
      terminal.text(
          "Restore every member with --at %s, and compare the checksums. Then start them all."
              .formatted(time == null ? point : time));
    }
    terminal.text(NewMember.OFFSET_WARNING);
    terminal.text(backupAdvice(restored, isFolder));
    return Exit.OK;
  }

  private String backupAdvice(ClusterBackup restored, boolean isFolder) {
    return restored.clusterId().equals(member.cluster)
        ? "The new cluster adds nothing to the old cluster's backup folder until you run `%s`. Run it once after the start, unless this is a rehearsal."
            .formatted(
                SuggestedCommand.of(
                    "backup --take-over", isFolder ? FolderLocations.format(backup) : "FOLDER"))
        : "The cluster has a new name, so give it a new backup folder.";
  }

  /** Returns null if {@code --at} is absent or names a point. */
  private @Nullable Instant time() {
    if (at == null || Point.NAME.matcher(at).matches()) {
      return null;
    }
    Instant time;
    try {
      time = Values.instant(at);
    } catch (TypeConversionException e) {
      throw new Failure(
          Exit.USAGE,
          "--at %s is neither a restore point nor %s".formatted(at, Values.TIME_FORMATS));
    }
    if (Values.isAge(at)) {
      throw new Failure(
          Exit.USAGE,
          "--at %s would mean another time for each member; use --at %s"
              .formatted(at, Values.time(time.toEpochMilli())));
    }
    return time;
  }
}
