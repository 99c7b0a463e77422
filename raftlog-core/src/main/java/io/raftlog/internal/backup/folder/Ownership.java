package io.raftlog.internal.backup.folder;

import io.raftlog.internal.backup.RunningBackup;
import io.raftlog.internal.raft.state.HardState;
import io.raftlog.internal.shared.SuggestedCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether a member may change a backup folder. The folder's <i>owner</i> is the cluster
 * that wrote its newest point, and only the owner adds or prunes. A name does not identify a
 * cluster: a restored copy and a cluster that started on empty disks have the same name, but share
 * no formation id with the original. Thread-safe.
 */
record Ownership(BackupFolder folder, RunningBackup.Member member) {
  /**
   * Reads the newest point, and checks the cluster's name. The folder itself is never created,
   * because it is also missing when its volume is not mounted.
   */
  Optional<Point> newest() throws IOException {
    if (!Files.isDirectory(folder.root())) {
      throw new IOException(
          "the backup folder %s does not exist or is not accessible; create it, or mount its volume"
              .formatted(folder.location()));
    }
    Optional<Point> newest = folder.newest();
    String owner = newest.map(Point::clusterId).orElse(member.clusterId());
    if (!owner.equals(member.clusterId())) {
      throw new IOException(
          "the backup folder %s belongs to cluster \"%s\"; give cluster \"%s\" a folder of its own"
              .formatted(folder.location(), owner, member.clusterId()));
    }
    return newest;
  }

  /** Whether the member's cluster wrote a point. False may mean that its logs have not formed. */
  boolean isOwn(Point point) {
    return hasAnyOf(point, ownFormations());
  }

  private Set<String> ownFormations() {
    Set<String> own = new HashSet<>(member.folders().formations());
    own.add(member.catalogFormation());
    member.formations().forEach(id -> own.add(id.toString()));
    return own;
  }

  static boolean hasAnyOf(Point point, Set<String> formations) {
    return formations(point, point.logs().stream()).anyMatch(formations::contains);
  }

  /** Remembers a point of this cluster. The catalog stands for the logs created at runtime. */
  void remember(Point point) throws IOException {
    List<String> formations =
        formations(point, point.logs().stream().filter(log -> !log.created())).toList();
    member.folders().remember(folder.location(), formations);
  }

  private static Stream<String> formations(Point point, Stream<Point.Log> logs) {
    return Stream.concat(Stream.of(point.catalog()), logs.map(Point.Log::formation))
        .filter(id -> !id.isEmpty());
  }

  /** Returns the failure for a newest point that {@link #isOwn} rejects. */
  IOException foreign(Point newest) throws IOException {
    checkMayTakeOver(newest);
    return new IOException(
        "another cluster named \"%s\" wrote its newest restore point. If this cluster replaces that cluster, run `%s` or ClusterBackup.takeOver. Otherwise give this cluster a folder of its own"
            .formatted(
                member.clusterId(), SuggestedCommand.of("backup --take-over", folder.location())));
  }

  /**
   * Checks that this cluster was restored, or has written to the folder before. Any other cluster
   * lacks the folder's records, and a restore of its newest point would silently lack them too. The
   * member's logs must have been bootstrapped.
   */
  void checkMayTakeOver(Point newest) throws IOException {
    // A cluster that was restored from a point without logs has no imported log.
    if (newest.logs().isEmpty()
        || member.formations().stream().anyMatch(HardState::isOfImport)
        || member.folders().contains(folder.location())
        || folder.chains().stream().map(Chain::formation).anyMatch(ownFormations()::contains)) {
      return;
    }
    throw new IOException(
        "another cluster named \"%s\" wrote its newest restore point, and this cluster cannot continue that backup, because it started on empty disks and was not restored. To get the folder's records back, stop the members, move their data directories aside, and %s. To keep this cluster instead, give it another folder, or empty this folder"
            .formatted(member.clusterId(), restoreStep()));
  }

  /** Tells an operator how to restore the stopped members from the folder. */
  String restoreStep() {
    String command =
        "restore --dir DIRECTORY --cluster %s --id %s"
            .formatted(SuggestedCommand.quote(member.clusterId()), member.id());
    return "run `%s` with this member's data directory, and likewise for each other member"
        .formatted(SuggestedCommand.of(command, folder.location()));
  }

  /**
   * Checks that the member's schedule may begin a folder without points. Only one member may, so
   * that a folder which the members do not share stays empty, and unhealthy, on the others.
   */
  void checkMayBegin() throws IOException {
    if (member.folders().contains(folder.location())) {
      throw new IOException(
          "its restore points have disappeared; mount its volume, or begin a new backup with `%s`"
              .formatted(folder.backupCommand()));
    }
    String first = member.firstVoter();
    if (!first.equals(member.id())) {
      throw new NotBegunException(
          "it has no restore point yet, and member %s writes the first; check that all members share the folder, or run `%s` if %s is down"
              .formatted(first, folder.backupCommand(), first));
    }
  }

  /** Expected for a short time whenever a cluster gets a new folder. */
  static final class NotBegunException extends IOException {
    private static final long serialVersionUID = 1;

    NotBegunException(String message) {
      super(message);
    }
  }
}
