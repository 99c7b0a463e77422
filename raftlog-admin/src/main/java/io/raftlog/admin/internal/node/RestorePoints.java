package io.raftlog.admin.internal.node;

import io.raftlog.BackupRun;
import io.raftlog.ClusterBackup;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.protocol.BackupView;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.internal.shared.BackupStatus;
import io.raftlog.internal.shared.FolderLocations;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.shared.NodeInternals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * Adds a restore point on request, to the folder that the member's builder names. A request cannot
 * name a folder, because an admin token would then grant access to the member's file system.
 * Thread-safe.
 */
public final class RestorePoints {
  private final RaftLogNode node;

  /** Allows one run at a time, so that a hung folder holds one thread and no request. */
  private final Semaphore permit = new Semaphore(1);

  public RestorePoints(RaftLogNode node) {
    this.node = node;
  }

  public BackupView.Run add(AdminCall request) throws IOException {
    return run(request, false);
  }

  /** See {@link ClusterBackup#takeOver}. */
  public BackupView.Run takeOver(AdminCall request) throws IOException {
    return run(request, true);
  }

  private BackupView.Run run(AdminCall request, boolean takeOver) throws IOException {
    Path folder = NodeInternals.of(node).report().backup().map(BackupStatus::folder).orElse(null);
    if (folder == null) {
      throw new ProblemException(
          Problem.Kind.REFUSED,
          "node %s has no backup folder; name one with the builder's backup(...) or raftlog.backup.folder, or back up to a ZIP file"
              .formatted(node.id()));
    }
    if (!permit.tryAcquire()) {
      throw new ProblemException(
          Problem.Kind.UNAVAILABLE,
          "node %s is still adding the previous restore point; retry, and check `raftlog status` if its folder hangs"
              .formatted(node.id()));
    }
    CompletableFuture<BackupView.Run> run =
        CompletableFuture.supplyAsync(
            () -> addTo(folder, takeOver),
            task ->
                ModuleThreads.factory("raftlog-" + node.id() + "-admin-backup")
                    .newThread(task)
                    .start());
    request.continueAs(run);
    return request.awaitChange(run);
  }

  private BackupView.Run addTo(Path folder, boolean takeOver) {
    String location = FolderLocations.format(folder);
    try {
      BackupRun run =
          takeOver ? ClusterBackup.takeOver(node, folder) : ClusterBackup.addTo(node, folder);
      return new BackupView.Run(
          node.id().value(),
          location,
          run.point(),
          run.time().toEpochMilli(),
          run.addedRecords(),
          run.addedBytes(),
          run.omissions(),
          run.gaps());
    } catch (IOException e) {
      // The message of a file system's exception is often only a path.
      Object cause = e.getClass() == IOException.class ? e.getMessage() : e;
      throw new ProblemException(
          Problem.Kind.REFUSED,
          "node %s cannot add to %s: %s".formatted(node.id(), location, cause));
    } finally {
      permit.release();
    }
  }
}
