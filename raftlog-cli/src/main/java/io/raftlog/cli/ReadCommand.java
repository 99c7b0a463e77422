package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.RecordView;
import io.raftlog.internal.backup.restore.FolderRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "read", description = "Print records, or find them by key, header, text and time.")
final class ReadCommand extends RecordsCommand {
  @Option(
      names = "--from",
      paramLabel = "OFFSET",
      description = "The first offset to print. Default: the first retained record.")
  @Nullable Long from;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Start at this age or time, such as 1h30m, 2w, 2026-01-31 (UTC) or 2026-01-31T12:00Z.")
  @Nullable Instant since;

  @Option(names = "--until", paramLabel = "TIME", description = "Stop before this age or time.")
  @Nullable Instant until;

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "COUNT",
      description = "The maximum number of records to print. Default: all.")
  long limit = Long.MAX_VALUE;

  @Option(
      names = "--backup",
      paramLabel = "FOLDER",
      description = "Read a backup folder instead of a cluster, including trimmed records.")
  @Nullable Path backup;

  @Option(
      names = "--at",
      paramLabel = "POINT",
      description =
          "With --backup: read the log as it was at this restore point. Default: its newest history.")
  @Nullable String at;

  @Override
  Exit run(Terminal terminal) throws IOException, InterruptedException {
    if (from != null && since != null) {
      throw new Failure(Exit.USAGE, "--from and --since cannot be combined");
    }
    if (until != null && follow) {
      throw new Failure(Exit.USAGE, "--until and --follow cannot be combined");
    }
    if (until != null && since != null && !since.isBefore(until)) {
      throw new Failure(
          Exit.USAGE, "--since (%s) must be earlier than --until (%s)".formatted(since, until));
    }
    if (backup != null) {
      return readBackup(backup, terminal);
    }
    if (at != null) {
      throw new Failure(Exit.USAGE, "--at needs --backup");
    }
    long untilMillis = until == null ? Long.MAX_VALUE : until.toEpochMilli();
    Long sinceMillis = since == null ? null : Math.max(0, since.toEpochMilli());
    return print(
        records().with("from", from).with("sinceMillis", sinceMillis),
        limit,
        untilMillis,
        terminal);
  }

  private Exit readBackup(Path folder, Terminal terminal) throws IOException {
    if (follow || local || from != null) {
      throw new Failure(Exit.USAGE, "--backup cannot be combined with --follow, --local or --from");
    }
    if (at != null && !at.matches("[0-9]{12}(-.*)?")) {
      throw new Failure(
          Exit.USAGE,
          "--at %s is not a restore point; use a LAST-POINT of `raftlog verify`, or --until for a time"
              .formatted(at));
    }
    AtomicLong left = new AtomicLong(limit);
    FolderRecords.read(
        folder,
        log,
        at,
        since,
        until,
        record -> {
          RecordView view = RecordView.of(record);
          if (filter.matches(view) && left.getAndDecrement() > 0) {
            format.print(view, terminal);
          }
          return left.get() > 0;
        });
    return Exit.OK;
  }
}
