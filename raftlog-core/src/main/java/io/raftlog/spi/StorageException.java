package io.raftlog.spi;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a storage operation fails: the disk failed, or stored bytes are corrupted. The log's
 * replica on this node stops, and the other nodes continue. If a read finds a corrupted entry,
 * however, the replica normally keeps running and tries to {@linkplain LogStorage#repair repair}
 * the entry. {@link #isCorruption} selects what the application is told: that the stored data
 * cannot be trusted, or that it cannot be read.
 */
public final class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean corruption;

  /**
   * Creates an exception for a disk that failed or a storage that is closed.
   *
   * @param message which operation failed, on which file or log, and what an operator can do
   * @param cause the underlying error, or null
   */
  public StorageException(String message, @Nullable Throwable cause) {
    this(message, cause, false);
  }

  private StorageException(String message, @Nullable Throwable cause, boolean corruption) {
    super(message, cause);
    this.corruption = corruption;
  }

  /**
   * Creates an exception for stored bytes that differ from those that were written. A storage need
   * not detect this: raftlog checks the bytes of every entry that it reads.
   *
   * @param message what was read, from which file or log, and what did not match
   * @param cause the underlying error, or null
   * @return the exception
   */
  public static StorageException corrupted(String message, @Nullable Throwable cause) {
    return new StorageException(message, cause, true);
  }

  /**
   * Whether stored bytes are known to be corrupted.
   *
   * @return false if the disk failed, as far as the storage can tell
   */
  public boolean isCorruption() {
    return corruption;
  }
}
