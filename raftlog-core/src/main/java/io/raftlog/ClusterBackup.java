package io.raftlog;

import io.raftlog.internal.backup.BackupFile;
import io.raftlog.internal.backup.ClusterArchive;
import io.raftlog.internal.backup.ClusterRestore;
import io.raftlog.internal.backup.StoppedBackup;
import io.raftlog.spi.NodeStorage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Describes a file that holds all logs of a cluster, each as a {@link LogBackup}, and their
 * options. The static methods write, check and restore such a file. They block the calling thread,
 * log their progress, and fail with an {@link IOException} when the thread is interrupted.
 *
 * <p>Each log in the file is that log at one moment. The moments of two logs may differ.
 *
 * @param clusterId the cluster that the logs came from
 * @param logs sorted by name
 * @param omissions what the file lacks of the stored logs, in words for an operator; usually empty
 * @param checksum identifies the backup: the SHA-256 of its manifest, in hexadecimal
 */
public record ClusterBackup(
    String clusterId, List<Log> logs, List<String> omissions, String checksum) {

  /**
   * One log of a backup.
   *
   * @param contents its name and extent
   * @param created whether {@link RaftLogNode#createLog(String)} made it. Such a log is restored
   *     with its options. Any other log gets those of the new builder
   * @param options empty for a builder's log of a stopped node, whose storage does not have them
   */
  public record Log(LogBackup contents, boolean created, Optional<LogOptions> options) {}

  /** Copies the lists. */
  public ClusterBackup {
    logs = List.copyOf(logs);
    omissions = List.copyOf(omissions);
  }

  /**
   * Exports all logs of a running cluster, with all that was acknowledged before the call. Every
   * log needs a leader. Appends and trims continue. If a subscription in the file has passed a
   * record by a dead letter, the file has that letter too.
   *
   * @param node any member
   * @param file must not exist; appears only when it is complete and durable
   * @return what the file holds
   * @throws IOException when the file cannot be written, or the node cannot provide a log
   * @throws IllegalStateException on a thread that must not block, such as the callback thread
   */
  public static ClusterBackup export(RaftLogNode node, Path file) throws IOException {
    return BackupFile.write(file, node::backup);
  }

  /**
   * Writes the bytes of an {@link #export} to a stream, for instance to another machine.
   *
   * @param node any member
   * @param out is flushed, but not closed. After a failure it has a part, which {@link #verify}
   *     refuses
   * @return what was written
   * @throws IOException when the stream fails, or the node cannot provide a log
   * @throws IllegalStateException on a thread that must not block, such as the callback thread
   */
  public static ClusterBackup exportTo(RaftLogNode node, OutputStream out) throws IOException {
    return node.backup(Objects.requireNonNull(out, "stream must not be null"));
  }

  /**
   * Exports all logs of a stopped node, as {@link LogBackup#exportStopped} does one. The node may
   * have lagged in one log and not in another, so a dead letter may be missing.
   *
   * @param storage the node's storage, not yet opened; this method opens and closes it
   * @param clusterId the cluster that the storage belongs to
   * @param nodeId the node that the storage belongs to
   * @param file must not exist; appears only when it is complete and durable
   * @return what the file holds
   * @throws IOException when the file cannot be written, a stored log is empty or damaged, or the
   *     storage cannot list its logs
   * @throws NodeStartException when the storage refuses to open, as while its node runs
   */
  public static ClusterBackup exportStopped(
      NodeStorage storage, String clusterId, String nodeId, Path file) throws IOException {
    return ofStopped(storage, clusterId, nodeId, false, file);
  }

  /**
   * The same as {@link #exportStopped}, but ends each log before its first damaged entry. <b>The
   * records from there on are lost,</b> even if they were acknowledged.
   *
   * @param storage the node's storage, not yet opened; this method opens and closes it
   * @param clusterId the cluster that the storage belongs to
   * @param nodeId the node that the storage belongs to
   * @param file must not exist; appears only when it is complete and durable
   * @return what the file holds; {@link #omissions} says what it lacks
   * @throws IOException when the file cannot be written, or the storage cannot list its logs
   * @throws NodeStartException when the storage refuses to open, as while its node runs
   */
  public static ClusterBackup salvage(
      NodeStorage storage, String clusterId, String nodeId, Path file) throws IOException {
    return ofStopped(storage, clusterId, nodeId, true, file);
  }

  private static ClusterBackup ofStopped(
      NodeStorage storage, String clusterId, String nodeId, boolean salvage, Path file)
      throws IOException {
    Names.check(clusterId, List.of());
    storage.open(clusterId, new NodeId(nodeId));
    try (storage) {
      List<StoppedBackup.Source> sources = List.of(StoppedBackup.Source.of(storage));
      return BackupFile.write(file, out -> StoppedBackup.write(clusterId, sources, salvage, out));
    }
  }

  /**
   * Reads and checks a whole file.
   *
   * @param file a backup of a cluster
   * @return what the file holds
   * @throws IOException when the file is unreadable, cut off, damaged, or of a newer format
   */
  public static ClusterBackup verify(Path file) throws IOException {
    try (ClusterArchive archive = new ClusterArchive(file)) {
      return archive.verify();
    }
  }

  /**
   * Stores all logs of a file durably for one member of a new cluster, whose name, node ids and
   * size may differ from the old ones. Restore the same file for every member, then start them all
   * with the builders that the old cluster had. They find the created logs by themselves.
   *
   * <p>A node refuses to start on an interrupted restore. Repeating the call completes it, and
   * changes nothing if it was complete.
   *
   * @param storage the member's empty storage, not yet opened; this method opens and closes it
   * @param clusterId the new cluster
   * @param nodeId the member
   * @param file a backup of a cluster; it is verified before the storage is opened
   * @return what the file holds
   * @throws IOException as {@link #verify}, or when the storage fails
   * @throws IllegalStateException when the storage has other logs, or a cluster has run on these;
   *     nothing was changed
   * @throws NodeStartException when the storage refuses to open
   */
  public static ClusterBackup restore(
      NodeStorage storage, String clusterId, String nodeId, Path file) throws IOException {
    NodeId node = new NodeId(nodeId);
    try (ClusterArchive archive = new ClusterArchive(file)) {
      ClusterBackup backup = archive.verify();
      Names.check(clusterId, backup.logs().stream().map(log -> log.contents().logId()).toList());
      storage.open(clusterId, node);
      try (storage) {
        ClusterRestore.into(storage, archive);
      }
      return backup;
    }
  }
}
