package io.raftlog.rocksdb.internal.files;

import io.raftlog.internal.shared.Causes;
import io.raftlog.internal.shared.RateLimit;
import io.raftlog.spi.StorageException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits when the process, or the system, has no file descriptor left, so that the caller can try
 * again. A retry is safe and likely to succeed: an operation that could not open its file has
 * written nothing, and the application may close files and sockets at any moment. So attempts
 * continue for as long as the storage is open. Each storage has one instance. Thread-safe.
 *
 * <p>Java exposes no error number, and the C library translates its messages. So a shortage is
 * recognized by its effect: {@code /dev/null} cannot be opened either. A shortage may end before
 * that test, so every failed open is retried briefly. A failed write or sync is never retried.
 */
public final class FileDescriptors {
  /** How often in a row a failed open is retried although descriptors are available. */
  static final int MAX_UNEXPLAINED_FAILURES = 10;

  /** More descriptors than one operation needs. Opening RocksDB needs the most. */
  private static final int ENOUGH_DESCRIPTORS = 32;

  /** RocksDB's own words for a failed open, which are never translated. */
  private static final Pattern ROCKS_OPEN = Pattern.compile("[Ww]h(ile|en) (re)?open");

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final Logger LOG = LoggerFactory.getLogger(FileDescriptors.class);

  private final String node;
  private final UnaryOperator<String> userPaths;

  /** The earliest {@link System#nanoTime} at which the next shortage may be logged. */
  private final RateLimit warnings = RateLimit.forWarnings();

  private volatile boolean closing;

  /** For a directory that is reached by the user's path. */
  public FileDescriptors(String node) {
    this(node, UnaryOperator.identity());
  }

  /** For a {@link HeldDirectory}. {@code userPaths} translates the paths in a log line. */
  public FileDescriptors(String node, UnaryOperator<String> userPaths) {
    this.node = node;
    this.userPaths = userPaths;
  }

  /** Whether an operation could not open a file, for a reason that may be a lack of descriptors. */
  public static boolean mayBeShortage(Throwable failure) {
    if (failure instanceof StorageException storage && storage.isCorruption()) {
      return false;
    }
    for (Throwable e : Causes.of(failure).toList()) {
      if (e instanceof RocksDBException rocks) {
        Status status = rocks.getStatus();
        return (status == null || status.getSubCode() == Status.SubCode.None)
            && ROCKS_OPEN.matcher(String.valueOf(e.getMessage())).find();
      }
      // The subclasses of FileSystemException name other reasons. Writes and syncs throw neither
      // type.
      if (e instanceof FileNotFoundException || e.getClass() == FileSystemException.class) {
        return true;
      }
    }
    return false;
  }

  /**
   * Starts to count the attempts of one operation.
   *
   * @param purpose what the descriptor is for, for the log line
   */
  public Retry retry(String purpose) {
    return new Retry(purpose);
  }

  /** Decides whether one operation is attempted again. Owned by the operation's thread. */
  public final class Retry {
    private final String purpose;
    private int unexplainedFailures;

    private Retry(String purpose) {
      this.purpose = purpose;
    }

    /**
     * Waits briefly if the operation may have failed because no file descriptor was available.
     *
     * @param failure what the operation threw
     * @return whether the operation is worth another attempt; false for any other failure, when the
     *     storage is being closed, and when the thread is interrupted
     */
    public boolean awaitAfter(Throwable failure) {
      if (closing || !mayBeShortage(failure)) {
        return false;
      }
      if (hasFewerFreeThan(ENOUGH_DESCRIPTORS)) {
        unexplainedFailures = 0;
        maybeWarn(failure, purpose);
      } else if (++unexplainedFailures > MAX_UNEXPLAINED_FAILURES) {
        return false;
      }
      LockSupport.parkNanos(PAUSE_NANOS);
      return !closing && !Thread.currentThread().isInterrupted();
    }
  }

  private static boolean hasFewerFreeThan(int count) {
    try {
      FileChannel probe = FileChannel.open(Path.of("/dev/null"));
      try (probe) {
        return count > 1 && hasFewerFreeThan(count - 1);
      }
    } catch (IOException e) {
      return mayBeShortage(e);
    }
  }

  private void maybeWarn(Throwable failure, String purpose) {
    if (warnings.isDue(System.nanoTime())) {
      LOG.warn(
          "node={} waits for a file descriptor to {}: the process or the system has none left."
              + " Raise the limit (ulimit -n), or close files and sockets. cause=\"{}\"",
          node,
          purpose,
          userPaths.apply(String.valueOf(failure.getMessage())));
    }
  }

  /** Ends all waiting: the storage is being closed. */
  public void close() {
    closing = true;
  }
}
