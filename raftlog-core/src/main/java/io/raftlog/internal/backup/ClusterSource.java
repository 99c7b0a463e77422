package io.raftlog.internal.backup;

import io.raftlog.ClusterBackup;
import io.raftlog.LogBackup;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What a cluster is restored from: a ZIP file, or logs that are assembled from a backup folder.
 * Owned by one thread.
 */
public abstract class ClusterSource implements Closeable {
  ClusterSource() {}

  /** Reads and checks every log once, to compute the checksums that identify the backup. */
  public static ClusterSource of(String clusterId, List<AssembledLog> logs, List<String> omissions)
      throws IOException {
    Map<String, AssembledLog> byName = new HashMap<>();
    List<LogBackup> contents = new ArrayList<>();
    List<Manifest.Log> listed = new ArrayList<>();
    for (AssembledLog log : logs) {
      LogBackup verified = log.read("verification", LogImport::readAll);
      byName.put(verified.logId(), log);
      contents.add(verified);
      listed.add(log.listing(verified));
    }
    Manifest manifest = new Manifest(clusterId, listed, omissions);
    return new ClusterSource() {
      @Override
      Manifest manifest() {
        return manifest;
      }

      @Override
      public ClusterBackup verify() {
        return manifest.describe(contents);
      }

      @Override
      LogBackup read(String activity, Manifest.Log log, ExportReader.Pass pass) throws IOException {
        return Objects.requireNonNull(byName.get(log.name())).read(activity, pass);
      }

      @Override
      public void close() {}
    };
  }

  abstract Manifest manifest();

  /** See {@link ClusterBackup#verify}. */
  public abstract ClusterBackup verify() throws IOException;

  abstract LogBackup read(String activity, Manifest.Log log, ExportReader.Pass pass)
      throws IOException;
}
