package io.raftlog.rocksdb.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the other users of a host out of the folders that hold records. Stateless. */
public final class FolderPermissions {
  private static final Logger LOG = LoggerFactory.getLogger(FolderPermissions.class);

  /** Unlike the POSIX permissions, this attribute includes the setgid bit. */
  private static final String MODE = "unix:mode";

  private static final int OTHERS = 0007;
  private static final int ALL_BUT_OTHERS = 07770;

  private FolderPermissions() {}

  /**
   * Removes the permissions of users outside the folder's group. The group's permissions and the
   * setgid bit stay, because Kubernetes' {@code fsGroup} depends on them. A failure is only logged,
   * so that a node can start on a folder that it may write but does not own.
   */
  public static void closeToOthers(Path folder) {
    try {
      int mode = (int) Files.getAttribute(folder, MODE);
      if ((mode & OTHERS) != 0) {
        Files.setAttribute(folder, MODE, mode & ALL_BUT_OTHERS);
      }
    } catch (NoSuchFileException | UnsupportedOperationException e) {
      // The folder does not exist yet, or its file system has no modes.
    } catch (IOException e) {
      LOG.warn(
          "other users of this host may be able to read the records in {}; run \"chmod o-rwx\" on that folder as its owner: {}",
          folder,
          e.toString());
    }
  }
}
