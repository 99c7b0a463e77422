package io.raftlog.cli;

import io.raftlog.LogBackup;
import io.raftlog.internal.backup.BackupFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
  private static final int CHUNK_BYTES = 256 << 10;

  @Mixin final Connection connection = new Connection();

  @Parameters(index = "0", paramLabel = "LOG")
  String log = "";

  @Parameters(index = "1", paramLabel = "FILE", description = "On this machine; must not exist.")
  Path file = Path.of("");

  @Option(
      names = "--dir",
      paramLabel = "DIRECTORY",
      description = "Read a stopped node's directory, with its uncommitted records.")
  @Nullable Path directory;

  @Option(
      names = "--local",
      description = "Export what the running node has, without a leader. It may lag.")
  boolean local;

  @Override
  Exit run(Terminal terminal) throws IOException {
    if (directory != null && (local || !connection.nodes.isEmpty())) {
      throw new Failure(Exit.USAGE, "--dir cannot be combined with --node or --local");
    }
    LogBackup backup = directory == null ? download(terminal) : fromDirectory(directory, terminal);
    StoredLogs.Summary.of(backup).print(terminal);
    terminal.text("Wrote " + file + ", " + Values.size(Files.size(file)) + ".");
    return Exit.OK;
  }

  private LogBackup fromDirectory(Path path, Terminal terminal) throws IOException {
    try (StoredLogs logs = new StoredLogs(path, terminal)) {
      return logs.export(log, file);
    }
  }

  private LogBackup download(Terminal terminal) throws IOException {
    Cluster cluster = connection.open(terminal);
    Endpoint.Query query = Endpoint.Query.of("export").with("log", log).with("local", local);
    try (BackupFile target = new BackupFile(file);
        InputStream in = cluster.any(node -> node.download(query))) {
      target.partial().toFile().deleteOnExit(); // after Ctrl-C
      OutputStream out = target.stream();
      long bytes = 0;
      for (byte[] chunk = receive(in); chunk.length > 0; chunk = receive(in)) {
        out.write(chunk);
        bytes += chunk.length;
        terminal.progress("received " + Values.size(bytes));
      }
      LogBackup backup = LogBackup.verify(target.partial());
      target.publish();
      return backup;
    }
  }

  private static byte[] receive(InputStream in) {
    try {
      return in.readNBytes(CHUNK_BYTES);
    } catch (IOException e) {
      throw new Failure(
          Exit.UNAVAILABLE,
          "the node stopped sending, and no file was written: " + Failure.describe(e));
    }
  }
}
