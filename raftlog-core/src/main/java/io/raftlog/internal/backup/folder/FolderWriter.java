package io.raftlog.internal.backup.folder;

import io.raftlog.BackupOptions;
import io.raftlog.BackupRun;
import io.raftlog.internal.backup.RunningBackup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Watches one backup folder for a member, and adds points to it. Used by one thread at a time. */
public final class FolderWriter {
  final Ownership ownership;

  private final BackupFolder folder;
  private final RunningBackup.Member member;
  private final Duration interval;
  private @Nullable Turn turn;

  FolderWriter(BackupFolder folder, RunningBackup.Member member, Duration interval) {
    this.ownership = new Ownership(folder, member);
    this.folder = folder;
    this.member = member;
    this.interval = interval;
  }

  /** Creates a writer for a folder that the member's builder does not name. */
  public FolderWriter(Path folder, RunningBackup.Member member) {
    this(new BackupFolder(folder), member, BackupOptions.DEFAULT.interval());
  }

  /** Reads the newest point and the other members' markers. */
  Turn look() throws IOException {
    // Read the markers first, because a run deletes its marker after it has written its point.
    long markerMillis = RunMarker.newestMillis(folder, member.id());
    Point newest = ownership.newest().orElse(null);
    turn = Turn.after(turn, newest, markerMillis, member.nowNanos(), member.nowMillis());
    return turn;
  }

  /** Adds a point after the newest point of the last look; see {@link FolderRun#add}. */
  FolderRun.Result add(Set<String> incompleteChains, boolean takesOver) throws IOException {
    Turn last = Objects.requireNonNull(turn);
    try (RunMarker marker = new RunMarker(folder, member, interval)) {
      FolderRun.Result result =
          FolderRun.add(ownership, last.newest(), incompleteChains, takesOver, marker);
      Point point = result.point();
      turn = Turn.after(last, point, last.markerMillis(), member.nowNanos(), member.nowMillis());
      return result;
    }
  }

  Turn lastLook() {
    return Objects.requireNonNull(turn);
  }

  /** See {@link io.raftlog.ClusterBackup#addTo} and {@link io.raftlog.ClusterBackup#takeOver}. */
  public BackupRun addOnRequest(boolean takeOver) throws IOException {
    Turn now = look();
    Optional<Point> newest = Optional.ofNullable(now.newest());
    if (newest.isPresent() && !member.hasData()) {
      // The member does not bootstrap, so a run might wait in vain for a leader.
      throw new IOException(
          "this member has no data to back up. If other members have the data, ask one of them, or retry when this member has joined them. Otherwise stop the members and "
              + ownership.restoreStep());
    }
    boolean takesOver = takeOver && newest.isPresent() && !ownership.isOwn(newest.get());
    if (takesOver) {
      if (member.isReady()) {
        // The run checks this too, but nobody should first be told to wait for the owner.
        ownership.checkMayTakeOver(newest.get());
      }
      checkOwnerIsGone(now, newest.get());
    }
    Set<String> incomplete =
        newest.isEmpty() ? Set.of() : Repairs.incompleteChains(folder, newest.get(), chain -> true);
    FolderRun.Result result = add(incomplete, takesOver);
    Point point = result.point();
    ownership.remember(point);
    folder.createSharedDirectories();
    if (newest.isPresent() && newest.get().day() < point.day()) {
      new Pruning(folder, point, () -> false).merge();
    }
    return result.summary();
  }

  /** A live owner adds or confirms a point in each of its intervals, or renews a marker. */
  private void checkOwnerIsGone(Turn now, Point newest) throws IOException {
    Duration ofOwner =
        new Announcements(folder, newest).interval(newest.file().member()).orElse(interval);
    long leftNanos = 2 * ofOwner.toNanos() - now.quietNanos();
    if (leftNanos > 0) {
      throw new IOException(
          "the backup folder %s was not taken over, because a cluster named \"%s\" wrote to it %s s ago. If the earlier cluster has stopped, and no other member is already taking the folder over, retry in %s s. If it still runs, give this cluster a folder of its own"
              .formatted(
                  folder.location(),
                  newest.clusterId(),
                  TimeUnit.NANOSECONDS.toSeconds(now.quietNanos()),
                  TimeUnit.NANOSECONDS.toSeconds(leftNanos) + 1));
    }
  }
}
