package io.raftlog.jepsen.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The volume for a node's data: a separate file system in a file if this process may mount one, or
 * else a directory. Only a separate file system can be filled up, or lose unsynced writes.
 */
final class Volume {
  /**
   * The size of the file system, which is more than a node writes in a one-hour run. The file is
   * sparse, so it uses only the space that is written.
   */
  private static final String SIZE = "3G";

  /**
   * The bytes that {@link #fill} leaves for {@code dd} to write. A single {@code fallocate} of all
   * free space would fail, because the file's metadata needs space too.
   */
  private static final long FILLED_BY_WRITING = 8 << 20;

  private static final String FILLER = ".filler";

  private static final long UNMOUNT_SECONDS = 30;
  private static final long POLL_MILLIS = 20;

  private final Path directory;
  private final Path file;
  private final boolean mounted;

  private Volume(Path directory, Path file, boolean mounted) {
    this.directory = directory;
    this.file = file;
    this.mounted = mounted;
  }

  /**
   * Creates an empty volume.
   *
   * @param file the file for the file system, if there is one; an existing file is replaced
   * @param directory the volume's directory, and its mount point
   * @param mountable whether to mount a separate file system
   */
  static Volume create(Path file, Path directory, boolean mountable) throws IOException {
    Files.createDirectories(directory);
    Volume volume = new Volume(directory, file, mountable);
    if (mountable) {
      Files.deleteIfExists(file);
      Shell.must("truncate", "-s", SIZE, file.toString());
      Shell.must("mkfs.ext4", "-q", "-m", "0", file.toString());
      volume.mount();
    }
    return volume;
  }

  /**
   * Returns why this process cannot mount and shut down file systems, or an empty string if it can.
   */
  static String obstacle(Path work) throws IOException {
    Path probe = work.resolve("probe");
    try {
      Volume volume = create(work.resolve("probe.ext4"), probe, true);
      try {
        return Shell.run(List.of("xfs_io", "-V")).ok()
            ? ""
            : "xfs_io (package xfsprogs) is missing";
      } finally {
        volume.delete();
      }
    } catch (IllegalStateException e) {
      return String.valueOf(e.getMessage());
    }
  }

  Path directory() {
    return directory;
  }

  private void mount() {
    Shell.must("mount", "-o", "loop", file.toString(), directory.toString());
  }

  /** Fills the volume until no block is free. */
  void fill() {
    long available =
        Long.parseLong(
            Shell.must("df", "--output=avail", "-B1", directory.toString())
                .lines()
                .reduce("", (any, last) -> last)
                .strip());
    Shell.must(
        "fallocate",
        "-l",
        String.valueOf(Math.max(1, available - FILLED_BY_WRITING)),
        directory.resolve(FILLER).toString());
    Shell.run(
        List.of(
            "dd",
            "if=/dev/zero",
            "of=" + directory.resolve(FILLER + "-rest"),
            "bs=4096",
            "conv=fsync",
            "status=none"));
  }

  /** Deletes the node's data. The sync keeps a later power failure from bringing it back. */
  void wipe() {
    Shell.must("rm", "-rf", directory.resolve("node").toString());
    Shell.must("sync", directory.toString());
  }

  /** Deletes the files that fill the volume. */
  void free() throws IOException {
    Files.deleteIfExists(directory.resolve(FILLER));
    Files.deleteIfExists(directory.resolve(FILLER + "-rest"));
  }

  /**
   * Simulates a power failure: shuts the file system down immediately. Unsynced writes are lost,
   * including those of the file system's journal.
   */
  void cutPower() {
    Shell.must("xfs_io", "-x", "-c", "shutdown", directory.toString());
  }

  /**
   * Mounts the file system again after a power failure, which replays its journal. No process may
   * have it open.
   */
  void restorePower() {
    unmount();
    mount();
  }

  /**
   * Unmounts the file system, and waits until it is released. An unrelated container that starts at
   * this moment may hold a copy of the mount a little longer. Until that copy is gone, mounting
   * again would return the same file system, which is shut down.
   */
  private void unmount() {
    Shell.must("umount", directory.toString());
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(UNMOUNT_SECONDS);
    while (!Shell.must("losetup", "-j", file.toString()).isEmpty()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(file + " is still in use somewhere");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
    }
  }

  /** Unmounts the file system, if there is one, and deletes its file. */
  void delete() throws IOException {
    if (mounted) {
      unmount();
      Files.delete(file);
    }
  }
}
