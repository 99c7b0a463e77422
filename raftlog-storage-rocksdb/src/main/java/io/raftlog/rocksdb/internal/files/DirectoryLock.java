package io.raftlog.rocksdb.internal.files;

import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import io.raftlog.internal.shared.RateLimit;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Locks a data directory: of all storages in all processes, only the one that holds the lock
 * touches any other file there. Owned by the thread that opens the storage, and then by the writer
 * thread.
 *
 * <p>The lock uses two files. On POSIX systems a process loses its lock on a file as soon as it
 * closes <em>any</em> descriptor of that file, so with one file this would happen:
 *
 * <ol>
 *   <li>A storage of this process holds the lock.
 *   <li>A second storage of this process opens the file, is refused by the JVM, and closes the
 *       file. Now the operating system has released the first storage's lock.
 *   <li>Another process gets the lock, and two processes write to one directory.
 * </ol>
 *
 * <p>So {@code lock-in-process} keeps out other storages of the same process, which works because
 * the JVM tracks its file locks independently of the operating system. {@code lock} keeps out other
 * processes; a storage opens it only after it has locked the first file.
 *
 * <p>The application releases the lock in the same way if it reads {@code lock}, for example to
 * archive its folder, so {@link #check} takes the lock again. Java can renew a lock only by
 * releasing it first. The locked range therefore has two parts, and one part stays locked while the
 * other is renewed.
 *
 * <p>{@code lock} contains the holder's process id, a space and a random number, as text. Any other
 * content shows that another process has had the lock meanwhile. The id alone would not show that,
 * because processes in different containers often have the same id.
 *
 * <p>The lock is renewed every {@link #RENEWAL_INTERVAL_NANOS} while writing, and every {@code
 * BatchWriter.IDLE_INTERVAL_MILLIS} while idle. Each write first reads the lock's content.
 */
public final class DirectoryLock implements AutoCloseable {
  private static final String IN_PROCESS_FILE = "lock-in-process";
  private static final String FILE = "lock";
  private static final int MAX_CONTENT_BYTES = 32;
  private static final long RENEWAL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The file position at which the locked range begins. It lies well past the process id at the
   * start of the file, because Windows does not let other processes read a locked range.
   */
  private static final long LOCK_RANGE_START = 1 << 20;

  /** Thrown when the locked data directory was deleted, moved, replaced or taken over. */
  public static final class DirectoryLostException extends IOException {
    private static final long serialVersionUID = 1;

    DirectoryLostException(Path directory, String how) {
      super("data directory " + directory + " was " + how + " while this node was using it");
    }

    DirectoryLostException(Path directory, IOException cause) {
      super(
          "the lock of data directory %s failed while this node was using it: %s. A network file system reports a lost lock this way; use a block device"
              .formatted(directory, cause),
          cause);
    }
  }

  private final Path directory;
  private final FileChannel inProcess;

  private final RandomAccessFile acrossProcesses;
  private final ByteBuffer content;

  /** Allocated at the start, because a channel's reads need direct memory, which may run out. */
  private final ByteBuffer found = ByteBuffer.allocateDirect(MAX_CONTENT_BYTES);

  private final RateLimit renewals = new RateLimit(RENEWAL_INTERVAL_NANOS);

  /**
   * The file key (such as the inode) of the locked file, used to detect that the file was replaced.
   * Null if the file system has no file keys.
   */
  private final @Nullable Object key;

  /** The part of the locked range that is renewed next. */
  private FileLock olderPart;

  private FileLock newerPart;

  private DirectoryLock(Path directory, FileChannel inProcess, RandomAccessFile acrossProcesses)
      throws IOException {
    this.directory = directory;
    this.inProcess = inProcess;
    this.acrossProcesses = acrossProcesses;
    FileChannel channel = acrossProcesses.getChannel();
    // Try the whole range first, so that a rejected process never takes a part that is being
    // renewed.
    lock(channel, directory, false).release();
    this.olderPart = lock(channel, directory, LOCK_RANGE_START, LOCK_RANGE_START + 1, false);
    this.newerPart = lock(channel, directory, LOCK_RANGE_START + 1, Long.MAX_VALUE, false);
    this.key = keyOf(directory.resolve(FILE));
    String random = Long.toHexString(ThreadLocalRandom.current().nextLong());
    byte[] text =
        (ProcessHandle.current().pid() + " " + random).getBytes(StandardCharsets.US_ASCII);
    acrossProcesses.setLength(0);
    acrossProcesses.write(text);
    this.content = ByteBuffer.wrap(text);
  }

  /**
   * Takes the lock, without waiting for it.
   *
   * @throws NodeStartException when another storage holds the lock
   */
  public static DirectoryLock acquire(Path directory) throws IOException {
    FileChannel inProcess = open(directory.resolve(IN_PROCESS_FILE));
    try {
      lock(inProcess, directory, false);
      RandomAccessFile acrossProcesses =
          new RandomAccessFile(directory.resolve(FILE).toFile(), "rw");
      try {
        return new DirectoryLock(directory, inProcess, acrossProcesses);
      } catch (IOException | RuntimeException e) {
        acrossProcesses.close();
        throw e;
      }
    } catch (IOException | RuntimeException e) {
      inProcess.close();
      throw e;
    }
  }

  /**
   * Takes a shared lock, which keeps storages out without writing anything. Missing lock files are
   * skipped, so a copy of a data directory without these files is not locked.
   *
   * @param opened receives each channel that is opened; the caller must close the channels in
   *     reverse order, even if this method throws
   * @throws NodeStartException when a storage has the lock
   */
  public static void share(Path directory, Consumer<Closeable> opened) throws IOException {
    for (Path file : List.of(directory.resolve(IN_PROCESS_FILE), directory.resolve(FILE))) {
      if (DurableFiles.exists(file)) {
        FileChannel channel = FileChannel.open(file);
        opened.accept(channel);
        lock(channel, directory, true);
      }
    }
  }

  private static FileChannel open(Path file) throws IOException {
    return FileChannel.open(
        file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  private static FileLock lock(FileChannel channel, Path directory, boolean shared)
      throws IOException {
    return lock(channel, directory, LOCK_RANGE_START, Long.MAX_VALUE, shared);
  }

  private static FileLock lock(
      FileChannel channel, Path directory, long from, long to, boolean shared) throws IOException {
    try {
      FileLock lock = channel.tryLock(from, to - from, shared);
      if (lock == null) {
        throw lockedException(directory, "in use by another process" + holder(directory));
      }
      return lock;
    } catch (OverlappingFileLockException e) {
      throw lockedException(directory, "in use by another node in this process");
    }
  }

  private static NodeStartException lockedException(Path directory, String by) {
    return new NodeStartException(
        Reason.DIRECTORY_LOCKED,
        "data directory "
            + directory
            + " is "
            + by
            + "; stop the other node, or connect to it as a client",
        null);
  }

  /**
   * Reads the lock holder's process id, for an error message. Must not be called by a process that
   * holds {@code lock}, because closing the file would release the lock.
   */
  private static String holder(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file) || Files.size(file) > MAX_CONTENT_BYTES) {
      return "";
    }
    return ", pid " + Files.readString(file, StandardCharsets.US_ASCII).split(" ", 2)[0];
  }

  /**
   * Takes the lock again, and checks that the directory is still the one that was locked, and that
   * no other process has used it. Costs four system calls.
   *
   * @throws DirectoryLostException when the directory was deleted, moved, replaced or taken over,
   *     or its lock cannot be read or renewed; nothing may be written to it afterwards
   */
  public void check() throws DirectoryLostException {
    if (isReplaced()) {
      throw new DirectoryLostException(directory, "deleted, moved or replaced");
    }
    renewals.restart(System.nanoTime());
    checkOwner(true);
  }

  /**
   * Checks with one system call that no other process has used the directory. Does the full {@link
   * #check} instead if the last is {@link #RENEWAL_INTERVAL_NANOS} old.
   */
  public void checkBeforeWrite() throws DirectoryLostException {
    if (renewals.isDue(System.nanoTime())) {
      check();
    } else {
      checkOwner(false);
    }
  }

  /**
   * Opens no file, and runs on a thread that ignores interrupts, so only the lock itself can fail.
   */
  private void checkOwner(boolean renews) throws DirectoryLostException {
    try {
      if ((!renews || tryRenew()) && hasOwnContent()) {
        return;
      }
    } catch (IOException e) {
      throw new DirectoryLostException(directory, e);
    }
    throw new DirectoryLostException(directory, "locked by another process");
  }

  private boolean isReplaced() {
    try {
      return !Objects.equals(key, keyOf(directory.resolve(FILE)));
    } catch (IOException e) {
      return e instanceof NoSuchFileException; // other errors do not prove that the file is gone
    }
  }

  private boolean tryRenew() throws IOException {
    olderPart.release();
    FileLock renewed =
        acrossProcesses.getChannel().tryLock(olderPart.position(), olderPart.size(), false);
    if (renewed == null) {
      return false;
    }
    olderPart = newerPart;
    newerPart = renewed;
    return true;
  }

  private boolean hasOwnContent() throws IOException {
    acrossProcesses.getChannel().read(found.clear(), 0);
    return found.flip().equals(content);
  }

  private static @Nullable Object keyOf(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  @Override
  public void close() throws IOException {
    try {
      acrossProcesses.close();
    } finally {
      inProcess.close();
    }
  }
}
