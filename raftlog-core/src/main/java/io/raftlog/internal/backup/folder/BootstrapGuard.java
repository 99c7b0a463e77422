package io.raftlog.internal.backup.folder;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Keeps members without data from bootstrapping a new, empty cluster while their backup folder has
 * points of the cluster's name. Such members have usually lost their disks, and the empty cluster
 * would accept records that a restore must drop. The backup thread looks at the folder, and any
 * thread may read the result.
 */
final class BootstrapGuard {
  /** How long a hung folder can delay a bootstrap. {@link Ownership} then protects the folder. */
  private static final long FIRST_LOOK_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Ownership ownership;
  private final long startNanos;
  private volatile boolean hasLooked;
  private volatile boolean hasPoints;

  BootstrapGuard(Ownership ownership) {
    this.ownership = ownership;
    this.startNanos = ownership.member().nowNanos();
  }

  /** A failure keeps the last result, because an unreachable folder still has its points. */
  void look() throws IOException {
    try {
      hasPoints = ownership.newest().isPresent();
    } finally {
      hasLooked = true;
    }
  }

  /** Whether the last successful look found a point of the cluster's name. */
  boolean hasPoints() {
    return hasPoints;
  }

  /** Says why a member without data must only join an existing cluster. */
  Optional<String> obstacle() {
    String location = ownership.folder().location();
    if (hasPoints) {
      return Optional.of(
          "this member has no data, but the backup folder %s has restore points of cluster \"%s\", so the member waits to join that cluster. If no member has the data any more, stop the members and %s. To begin a new cluster instead, empty the folder or name another"
              .formatted(location, ownership.member().clusterId(), ownership.restoreStep()));
    }
    return hasLooked || ownership.member().nowNanos() - startNanos >= FIRST_LOOK_NANOS
        ? Optional.empty()
        : Optional.of("the backup folder %s has not responded yet".formatted(location));
  }
}
