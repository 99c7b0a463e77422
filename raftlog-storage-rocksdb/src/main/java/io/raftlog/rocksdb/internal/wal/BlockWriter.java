package io.raftlog.rocksdb.internal.wal;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.nio.file.ExtendedOpenOption;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends to a file in whole blocks, and bypasses the operating system's cache (direct I/O).
 * Written bytes are hardly ever read from that cache, and under load, freeing memory for them there
 * can take more processor time than all other work of a node. Where the file system does not
 * support direct I/O, the cache is used. The cache is also used on Windows, because for direct I/O
 * the JDK opens a second handle there and never closes it ({@code setDirect0}), so that the file
 * cannot be deleted.
 *
 * <p>The last block is written again when something is appended to it. Owned by one thread, which
 * reuses this writer for one file after the other.
 *
 * <p>{@code O_DSYNC}, filling whole files in advance, and larger writes do not gain enough. Using
 * the page cache for large records is faster while memory is free, but costs more CPU time.
 */
public final class BlockWriter implements AutoCloseable {
  /** The size of the written blocks, in bytes; no smaller than a disk's own blocks. */
  private static final int BLOCK_BYTES = 4096;

  /** The maximum size of one write, in bytes. */
  static final int BUFFER_BYTES = 1 << 20;

  /** The smallest buffer, in bytes, for a process that may have little direct memory. */
  public static final int MIN_BUFFER_BYTES = 64 << 10;

  private static final byte[] ZEROS = new byte[BLOCK_BYTES];
  private static final Logger LOG = LoggerFactory.getLogger(BlockWriter.class);

  /**
   * The bytes to be written next. Its first block may begin with bytes that are in the file
   * already.
   */
  private final ByteBuffer buffer = allocate(BUFFER_BYTES);

  /** The position in the file at which the buffer begins. */
  private long start;

  private boolean hasLoggedFallback;
  private @Nullable FileChannel channel;
  private final UnaryOperator<String> userPaths;

  /** Creates a writer for files that are reached by the user's path. */
  public BlockWriter() {
    this(UnaryOperator.identity());
  }

  /** Creates a writer. {@code userPaths} translates the paths in its log output. */
  BlockWriter(UnaryOperator<String> userPaths) {
    this.userPaths = userPaths;
  }

  /**
   * Allocates the write buffer, which is the only direct memory that appending needs. Falls back to
   * a smaller buffer if direct memory is scarce.
   *
   * @throws OutOfMemoryError when there is too little even for {@link #MIN_BUFFER_BYTES}
   */
  private static ByteBuffer allocate(int bytes) {
    try {
      return ByteBuffer.allocateDirect(bytes + BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
    } catch (OutOfMemoryError e) {
      if (bytes <= MIN_BUFFER_BYTES) {
        throw e;
      }
      return allocate(bytes / 4);
    }
  }

  /**
   * Opens a file to append to, and closes the previous one.
   *
   * @param position where the next byte belongs; bytes from there on are overwritten
   */
  void open(Path file, long position) throws IOException {
    if (DurableFiles.isUnix(file)) {
      try {
        open(file, position, Set.of(READ, WRITE, ExtendedOpenOption.DIRECT));
        return;
      } catch (IOException | RuntimeException | LinkageError e) {
        // The next file tries direct I/O again, because the cause may be a lack of descriptors.
        if (!hasLoggedFallback) {
          LOG.info(
              "{} is written through the operating system's cache: {}",
              userPaths.apply(file.toString()),
              userPaths.apply(e.toString()));
          hasLoggedFallback = true;
        }
      }
    }
    open(file, position, Set.of(READ, WRITE));
  }

  private void open(Path file, long position, Set<OpenOption> options) throws IOException {
    close();
    FileChannel opened = FileChannel.open(file, options);
    try {
      readBlock(opened, position);
    } catch (Throwable e) {
      opened.close();
      throw e;
    }
    channel = opened;
  }

  /**
   * Reads the block in which the next byte belongs, because the whole block will be written again.
   */
  private void readBlock(FileChannel opened, long position) throws IOException {
    int used = (int) (position % BLOCK_BYTES);
    start = position - used;
    buffer.put(0, ZEROS).limit(BLOCK_BYTES).position(0);
    long end = start + Math.max(0, opened.read(buffer, start));
    if (end < Math.min(position, opened.size())) {
      throw new IOException("the file could be read only up to byte " + end);
    }
    buffer.clear().position(used);
  }

  /** The position in the file at which the next byte belongs. */
  long position() {
    return start + buffer.position();
  }

  /**
   * Appends bytes without changing the position of {@code bytes}. The data is buffered until {@link
   * #write} is called or the write buffer is full.
   */
  void put(ByteBuffer bytes) throws IOException {
    for (int from = bytes.position(); from < bytes.limit(); ) {
      if (!buffer.hasRemaining()) {
        write(0);
      }
      int part = Math.min(bytes.limit() - from, buffer.remaining());
      int to = buffer.position();
      buffer.put(to, bytes, from, part).position(to + part);
      from += part;
    }
  }

  /**
   * Writes the buffered bytes, and fills the last block with zeros.
   *
   * @param zeros how many more zeros to write; fewer are written when the buffer has no space for
   *     them
   * @return the position in the file at which the written bytes end
   */
  long write(int zeros) throws IOException {
    final int end = buffer.position();
    int blocksEnd = blocks(end);
    int writtenEnd = Math.min(blocksEnd + blocks(zeros), buffer.capacity());
    for (int at = end; at < writtenEnd; ) {
      int part = Math.min(ZEROS.length, writtenEnd - at);
      buffer.put(at, ZEROS, 0, part);
      at += part;
    }
    buffer.limit(writtenEnd);
    for (int at = 0; at < writtenEnd; ) {
      at += open().write(buffer.position(at), start + at);
    }
    long written = start + writtenEnd;
    int used = end % BLOCK_BYTES;
    buffer.clear().put(0, buffer, end - used, used).position(used);
    start += end - used;
    return written;
  }

  private static int blocks(int bytes) {
    return bytes + Math.floorMod(-bytes, BLOCK_BYTES);
  }

  private FileChannel open() {
    if (channel == null) {
      throw new IllegalStateException("no file is open");
    }
    return channel;
  }

  /** Makes everything durable that was written. */
  void sync() throws IOException {
    open().force(false);
  }

  @Override
  public void close() throws IOException {
    if (channel != null) {
      channel.close();
      channel = null;
    }
  }
}
