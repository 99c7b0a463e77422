package io.raftlog.rocksdb.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Sets the files of a corrupt data directory aside, in its folder {@code damaged}, so that it is
 * formatted again. They are collected in {@code damaged.new} first: a start after a crash finishes
 * the move. Stateless.
 */
public final class DamagedFiles {
  private static final String COMPLETE = "damaged";
  private static final String BEGUN = "damaged.new";

  private DamagedFiles() {}

  /** The folder with the files that were set aside, if any were. */
  public static Path folder(Path directory) {
    return directory.resolve(COMPLETE);
  }

  /** Makes the next start set the files aside. */
  public static void begin(Path directory) throws IOException {
    DurableFiles.createDirectories(directory.resolve(BEGUN));
  }

  /** Moves the files if {@link #begin} was called. The caller holds the directory's lock. */
  public static void finish(Path directory) throws IOException {
    Path begun = directory.resolve(BEGUN);
    if (!DurableFiles.exists(begun)) {
      return;
    }
    for (String name : List.of("identity", "durable", "wal", "rocksdb")) {
      if (DurableFiles.exists(directory.resolve(name))) {
        DurableFiles.rename(directory.resolve(name), begun.resolve(name));
      }
    }
    DurableFiles.syncDirectory(directory);
    DurableFiles.rename(begun, folder(directory));
  }
}
