package io.raftlog.cli;

import io.raftlog.LogBackup;
import io.raftlog.internal.backup.BackupTarget;
import io.raftlog.internal.backup.StoredLog;
import io.raftlog.rocksdb.StoppedDirectory;
import io.raftlog.spi.LogStorage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the logs in a stopped node's directory. Owned by the main thread. */
final class StoredLogs implements Closeable {
  final StoppedDirectory directory;
  private final Terminal terminal;
  private final StoredLog.Names names;

  /**
   * The offsets and the last entry of a log in a data directory or a file; see {@link LogBackup}.
   */
  record Summary(
      String log,
      long startOffset,
      long committedOffset,
      long endOffset,
      long lastTerm,
      long lastIndex,
      long lastTimestamp,
      @Nullable String checksum) {
    static Summary of(LogBackup file) {
      return new Summary(
          file.logId(),
          file.startOffset(),
          file.committedOffset(),
          file.endOffset(),
          file.lastTerm(),
          file.lastIndex(),
          file.lastTimestamp().toEpochMilli(),
          file.checksum());
    }

    static void printTable(List<Summary> logs, Terminal terminal) {
      terminal.table(
          "LOG START COMMITTED END LAST-TERM LAST-INDEX LAST-WRITE",
          logs.stream()
              .map(
                  s ->
                      List.of(
                          s.log,
                          s.startOffset,
                          s.committedOffset,
                          s.endOffset,
                          s.lastTerm,
                          s.lastIndex,
                          s.lastTimestamp == 0 ? "-" : Values.time(s.lastTimestamp)))
              .toList());
    }

    void print(Terminal terminal) {
      terminal.data(this);
      printTable(List.of(this), terminal);
      terminal.text("Checksum: " + checksum);
    }
  }

  StoredLogs(Path path, Terminal terminal) throws IOException {
    this.terminal = terminal;
    this.directory = StoppedDirectory.open(path);
    try {
      names = StoredLog.names(directory.logIds(), directory::log);
      catalogProblem().ifPresent(terminal::note);
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  Optional<String> catalogProblem() {
    return Optional.ofNullable(names.problem());
  }

  /**
   * Returns the names of all logs, including the catalog, which is the internal log that lists the
   * logs created at runtime.
   */
  Set<String> names() {
    return names.storageIds().keySet();
  }

  LogBackup export(String log, BackupTarget target) throws IOException {
    if (StoredLog.isCatalog(log)) {
      throw new Failure(
          Exit.FAILED,
          "cannot export %s: it is this cluster's internal catalog, and must not be imported elsewhere"
              .formatted(log));
    }
    return open(log).export(target);
  }

  StoredLog open(String log) {
    return new StoredLog(log, storage(log), terminal::progress);
  }

  LogStorage storage(String log) {
    String stored = names.storageIds().get(log);
    if (stored == null) {
      throw new Failure(
          Exit.FAILED, "the directory has no log \"%s\"; its logs are %s".formatted(log, names()));
    }
    return directory.log(stored);
  }

  /**
   * Returns a failure's message with the log's name in place of its storage id, because the storage
   * knows a log created at runtime only by that id.
   */
  String describe(String log, RuntimeException failure) {
    return String.valueOf(failure.getMessage())
        .replace(names.storageIds().getOrDefault(log, log), log);
  }

  Summary verify(String log) {
    StoredLog.Extent extent = open(log).verify();
    return new Summary(
        log,
        extent.startOffset(),
        extent.committedOffset(),
        extent.endOffset(),
        extent.lastTerm(),
        extent.lastIndex(),
        extent.lastTimestamp(),
        null);
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }
}
