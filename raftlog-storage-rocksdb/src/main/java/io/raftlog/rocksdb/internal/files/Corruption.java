package io.raftlog.rocksdb.internal.files;

import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Creates the exceptions that fail startup because of corrupt files. Stateless. */
public final class Corruption {
  private Corruption() {}

  /**
   * The exception that describes the corruption and says what to do.
   *
   * @param where the file or directory
   * @param what the corruption, in words
   */
  public static NodeStartException of(Path where, String what) {
    return of(where, what, null);
  }

  /** Like {@link #of(Path, String)}, with the exception that revealed the corruption. */
  public static NodeStartException of(Path where, String what, @Nullable Throwable cause) {
    return new NodeStartException(
        Reason.CORRUPTED,
        where
            + " is corrupted: "
            + what
            + ". Check the disk, and keep this directory: it may have the only copy of acknowledged records. Only if the other members have a leader without this node, move the directory away and start with an empty one. Otherwise do not wipe any directory, and see raftlog's docs/operate/damage.md",
        cause);
  }
}
