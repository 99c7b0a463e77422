package io.raftlog.rocksdb.files;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits when the process, or the system, has no file descriptor left, so that the caller can try
 * again. A retry is safe and likely to succeed: an operation that could not open its file has
 * written nothing, and the application may close files and sockets at any moment. So attempts
 * continue for as long as the storage is open. Each storage has one instance. Thread-safe.
 */
public final class FileDescriptors {
  /** The message of {@code strerror} for EMFILE, and the beginning of the one for ENFILE. */
  private static final String SHORTAGE = "Too many open files";

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Logger LOG = LoggerFactory.getLogger(FileDescriptors.class);

  private final String node;

  /** The earliest {@link System#nanoTime} at which the next shortage may be logged. */
  private final AtomicLong nextReport = new AtomicLong(System.nanoTime());

  private volatile boolean closing;

  public FileDescriptors(String node) {
    this.node = node;
  }

  /** Whether an operation failed because no file descriptor was left. */
  public static boolean isShortage(@Nullable Throwable failure) {
    for (Throwable e = failure; e != null; e = e.getCause()) {
      if (String.valueOf(e.getMessage()).contains(SHORTAGE)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Waits briefly if an operation failed because no file descriptor was available.
   *
   * @param failure what the operation threw
   * @param purpose what the descriptor is for, for the log line
   * @return whether the operation is worth another attempt; false for any other failure, when the
   *     storage is being closed, and when the thread is interrupted
   */
  public boolean awaitAfter(Throwable failure, String purpose) {
    if (closing || !isShortage(failure)) {
      return false;
    }
    long now = System.nanoTime();
    long next = nextReport.get();
    if (now - next >= 0 && nextReport.compareAndSet(next, now + REPORT_INTERVAL_NANOS)) {
      LOG.warn(
          "node={} waits for a file descriptor to {}: the process or the system has none left."
              + " Raise the limit (ulimit -n), or close files and sockets. cause=\"{}\"",
          node,
          purpose,
          failure.getMessage());
    }
    LockSupport.parkNanos(PAUSE_NANOS);
    return !closing && !Thread.currentThread().isInterrupted();
  }

  /** Ends all waiting: the storage is being closed. */
  public void close() {
    closing = true;
  }
}
