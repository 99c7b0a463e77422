package io.raftlog.rocksdb.internal.files;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown when the disk has no space left for a write. */
public final class DiskFullException extends IOException {
  private static final long serialVersionUID = 1;

  public DiskFullException(@Nullable String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
