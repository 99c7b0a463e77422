package io.raftlog.rocksdb.internal.files;

import io.raftlog.NodeStartException;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the path of a {@link HeldDirectory} with the path that the user has configured. The
 * storage applies this class where an exception or a text leaves it: in the methods of the storage
 * SPI, in the failures that it reports to listeners and futures, and in its log output. Code inside
 * the storage sees the original exceptions, because it decides by their types. Immutable.
 */
public final class UserPaths {
  /** The maximum depth of causes and suppressed exceptions, which may form a cycle. */
  private static final int MAX_DEPTH = 12;

  private final Path directory;

  /** Creates the translation for the data directory that the user has configured. */
  public UserPaths(Path directory) {
    this.directory = directory;
  }

  /** Returns a text with the user's paths. */
  public String in(@Nullable String text) {
    return HeldDirectory.readable(text, directory);
  }

  /** Runs a call, and translates what it throws. */
  public <T> T call(Supplier<T> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      throw unchecked(e);
    }
  }

  /** Runs a task, and translates what it throws. */
  public void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      throw unchecked(e);
    }
  }

  /** Like {@link #failure}, for an exception that is thrown. */
  public RuntimeException unchecked(RuntimeException e) {
    return (RuntimeException) failure(e);
  }

  /**
   * Returns a failure whose message, causes and suppressed exceptions have the user's paths. That
   * is the failure itself if it names no held path, and otherwise a copy with the same stack trace.
   * The copy of an exception of the JDK or RocksDB has the original's class only in its message.
   */
  public Throwable failure(Throwable e) {
    return translate(e, MAX_DEPTH);
  }

  private Throwable translate(Throwable e, int depth) {
    if (!namesHeldPath(e, depth)) {
      return e;
    }
    Throwable cause = e.getCause();
    Throwable copy = copy(e, cause == null ? null : translate(cause, depth - 1));
    copy.setStackTrace(e.getStackTrace());
    for (Throwable suppressed : e.getSuppressed()) {
      copy.addSuppressed(translate(suppressed, depth - 1));
    }
    return copy;
  }

  private static boolean namesHeldPath(@Nullable Throwable e, int depth) {
    return e != null
        && depth > 0
        && (HeldDirectory.isIn(String.valueOf(e.getMessage()))
            || namesHeldPath(e.getCause(), depth - 1)
            || Arrays.stream(e.getSuppressed()).anyMatch(each -> namesHeldPath(each, depth - 1)));
  }

  private Throwable copy(Throwable e, @Nullable Throwable cause) {
    if (e instanceof NodeStartException start) {
      return new NodeStartException(start.reason(), in(e.getMessage()), cause);
    }
    if (e instanceof StorageException storage) {
      return storage.isCorruption()
          ? StorageException.corrupted(in(e.getMessage()), cause)
          : new StorageException(in(e.getMessage()), cause);
    }
    return e instanceof RuntimeException
        ? new StorageException(in(e.toString()), cause)
        : new IOException(in(e.toString()), cause);
  }
}
