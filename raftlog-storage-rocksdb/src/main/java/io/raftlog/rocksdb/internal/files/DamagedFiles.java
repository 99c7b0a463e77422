package io.raftlog.rocksdb.internal.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Moves the files of a corrupt data directory into its subfolder {@code damaged}, so that the
 * directory is formatted again. The files are first collected in {@code damaged.new}, so if that
 * folder exists at startup, the move is incomplete and is resumed. Stateless.
 */
public final class DamagedFiles {
  private static final String COMPLETE = "damaged";
  private static final String BEGUN = "damaged.new";

  private DamagedFiles() {}

  /**
   * Returns the path of the folder for the corrupt files. The folder exists only if files were set
   * aside.
   */
  public static Path folder(Path directory) {
    return directory.resolve(COMPLETE);
  }

  /** Returns the folder that holds the files while they are being moved. */
  public static Path unfinishedFolder(Path directory) {
    return directory.resolve(BEGUN);
  }

  /** Creates {@code damaged.new}, so that the next startup moves the corrupt files into it. */
  public static void begin(Path directory) throws IOException {
    DurableFiles.createDirectories(unfinishedFolder(directory));
  }

  /** Moves the files if {@link #begin} was called. The caller holds the directory's lock. */
  public static void finish(Path directory) throws IOException {
    Path begun = unfinishedFolder(directory);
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
