package io.raftlog.cli;

import io.raftlog.admin.internal.advice.Notices;
import io.raftlog.admin.internal.protocol.Finding;
import io.raftlog.admin.internal.protocol.Words;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Downloads a backup or an export, and shows its progress. Copies every byte that is read to an
 * output, so that an export is verified while it downloads. Owned by the main thread.
 */
final class Download extends InputStream {
  private final Cluster cluster;
  private final @Nullable String onlyLog;
  private final InputStream in;
  private final OutputStream out;
  private final Terminal terminal;
  private long downloadedBytes;

  /** Starts the download. {@code onlyLog} is null if the query covers all logs. */
  Download(
      Cluster cluster,
      Endpoint.Query<InputStream> query,
      @Nullable String onlyLog,
      OutputStream out,
      Terminal terminal) {
    this.cluster = cluster;
    this.onlyLog = onlyLog;
    this.out = out;
    this.terminal = terminal;
    this.in = cluster.any(node -> node.download(query));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count;
    try {
      count = in.read(bytes, offset, length);
    } catch (IOException e) {
      throw new Failure(
          Exit.UNAVAILABLE,
          "the download failed because the node stopped sending: %s; %s"
              .formatted(Failure.describe(e), advice()));
    }
    if (count > 0) {
      out.write(bytes, offset, count);
      downloadedBytes += count;
      if (terminal.isProgressDue()) {
        terminal.progress("downloaded " + Words.size(downloadedBytes));
      }
    }
    return count;
  }

  /** Looks for the cause in the status, because a response that has begun cannot carry an error. */
  private String advice() {
    String retry = "retry the command, and run `raftlog status` if it fails again";
    try {
      List<String> problems =
          Finding.texts(Notices.unreadable(cluster.survey(onlyLog).nodes().values()));
      return problems.isEmpty()
          ? retry
          : "`raftlog status` reports that " + String.join("; ", problems);
    } catch (Failure e) {
      return retry;
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
