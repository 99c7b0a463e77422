package io.raftlog.rocksdb.internal.index;

import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import io.raftlog.rocksdb.internal.files.Corruption;
import io.raftlog.rocksdb.internal.files.DiskFullException;
import io.raftlog.spi.StorageException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Recognises errors of RocksDB and the disk, and turns them into raftlog's exceptions. Stateless.
 */
public final class RocksErrors {
  /** The advice appended to the message of an I/O error with an unknown cause. */
  public static final String ADVICE =
      "; check the disk and the limits of this process (ulimit -a), and start again";

  /** The free space below which a disk counts as full: too little for one write buffer. */
  private static final long FULL_BYTES = 1 << 20;

  private RocksErrors() {}

  /**
   * Whether an error in the given directory means that the disk is full. Java's exceptions have no
   * error code, and the operating system may translate their messages, so the free space decides
   * too.
   */
  public static boolean isDiskFull(Throwable e, Path directory) {
    return isDiskFull(e) || (e instanceof IOException && hasNoSpace(directory));
  }

  /**
   * Whether an error says that the disk is full. RocksDB's sub-code says so, but gets lost on some
   * paths. The message is therefore checked too: the operating system's, or RocksDB's for a
   * compaction whose output does not fit on the disk.
   */
  public static boolean isDiskFull(Throwable e) {
    if (e instanceof DiskFullException) {
      return true;
    }
    Status status = e instanceof RocksDBException rocks ? rocks.getStatus() : null;
    String message = String.valueOf(e.getMessage());
    return (status != null && status.getSubCode() == Status.SubCode.NoSpace)
        || message.contains("No space left on device")
        || message.contains("There is not enough space on the disk")
        || message.contains("Disk quota exceeded")
        || message.contains("Compaction too large");
  }

  private static boolean hasNoSpace(Path directory) {
    for (Path path = directory.toAbsolutePath(); path != null; path = path.getParent()) {
      File file = path.toFile();
      if (file.exists()) {
        // Read-only and virtual file systems report no usable space either.
        return file.canWrite() && file.getTotalSpace() > 0 && file.getUsableSpace() < FULL_BYTES;
      }
    }
    return false;
  }

  /**
   * Whether a status means that a file is missing. RocksDB's Java API has no constant for the
   * sub-code "path not found", and returns {@code Undefined} instead. All other sub-codes of I/O
   * errors have a constant, so the test is unambiguous.
   */
  private static boolean isMissingFile(@Nullable Status status) {
    return status != null
        && status.getCode() == Status.Code.IOError
        && status.getSubCode() == Status.SubCode.Undefined;
  }

  /** The exception for an error of RocksDB while a storage is opened. */
  public static NodeStartException whileOpening(Path directory, RocksDBException e) {
    String message = String.valueOf(e.getMessage());
    Status status = e.getStatus();
    Status.Code code = status == null ? Status.Code.Undefined : status.getCode();
    if (isDiskFull(e)) {
      return new NodeStartException(
          Reason.DIRECTORY_UNUSABLE,
          "no space left for data directory %s: %s; free disk space and start again"
              .formatted(directory, message),
          e);
    }
    if (isMissingFile(status)) {
      return Corruption.of(directory, message, e);
    }
    return switch (code) {
      case Corruption, NotFound -> Corruption.of(directory, message, e);
      // RocksDB reports a file that it cannot open as an invalid argument, for instance when too
      // many files are open.
      case IOError, InvalidArgument ->
          new NodeStartException(
              Reason.DIRECTORY_UNUSABLE,
              "data directory " + directory + " cannot be read or written: " + message + ADVICE,
              e);
      default ->
          new NodeStartException(
              Reason.OTHER, "cannot open data directory " + directory + ": " + message, e);
    };
  }

  /**
   * Converts a RocksDB error during a read into a {@link StorageException}; {@code why} describes
   * the error for the operator.
   */
  static StorageException whileReading(
      String what, Path directory, String why, RocksDBException e) {
    String message = "cannot read " + what + " in " + directory + ": " + why;
    Status status = e.getStatus();
    return status != null && status.getCode() == Status.Code.Corruption
        ? StorageException.corrupted(message, e)
        : new StorageException(message, e);
  }
}
