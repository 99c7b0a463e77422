package io.raftlog.rocksdb.internal.wal;

import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.rocksdb.internal.files.IdleHandles.Lease;
import io.raftlog.spi.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries from the files of the write-ahead log. Each read has a reader of its own, used by
 * one thread. The reader borrows {@code RandomAccessFile}s instead of sharing channels, because an
 * interrupted thread would close a shared channel for all other threads. Close the reader after its
 * read: Windows cannot delete a file that is open in this way, so an open reader delays the
 * deletion of unused files.
 */
public final class EntryReader implements AutoCloseable {
  /** The maximum size of one read that covers several small entries, in bytes. */
  private static final int WINDOW_BYTES = 64 << 10;

  /** The largest gap between two entries, in bytes, for which one read is cheaper than two. */
  public static final int GAP_BYTES = 4 << 10;

  private final String description;
  private final WalDirectory directory;
  private @Nullable Lease<RandomAccessFile> openFile;
  private byte[] window = {};
  private long windowStart;
  private int windowLength;

  /**
   * Creates a reader.
   *
   * @param description describes the read, for messages
   * @param directory where the files are
   */
  public EntryReader(String description, WalDirectory directory) {
    this.description = description;
    this.directory = directory;
  }

  /**
   * Reads the entries in these locations, up to the first one that cannot be read.
   *
   * @throws StorageException when not even the first entry can be read
   */
  public List<ByteBuffer> read(List<EntryLocation> locations) {
    List<ByteBuffer> entries = new ArrayList<>(locations.size());
    for (int i = 0; i < locations.size(); i++) {
      try {
        entries.add(readFirstOrReopen(locations.subList(i, locations.size())));
      } catch (StorageException e) {
        if (entries.isEmpty()) {
          throw e;
        }
        return entries;
      }
    }
    return entries;
  }

  /**
   * Reads the entry at the first location, and opens its file again after a failure. A borrowed
   * descriptor may belong to a file that has since been deleted, and created again by a repair.
   */
  private ByteBuffer readFirstOrReopen(List<EntryLocation> locations) {
    try {
      return readFirst(locations);
    } catch (StorageException e) {
      close();
      directory.closeIdleFiles();
      return readFirst(locations);
    }
  }

  /**
   * Reads the entry at the first location. If that entry is small, the same disk read also fetches
   * the nearby following entries into the read-ahead buffer {@code window}.
   */
  private ByteBuffer readFirst(List<EntryLocation> locations) {
    EntryLocation location = locations.get(0);
    try {
      ByteBuffer entry = ByteBuffer.wrap(bytes(locations));
      if (EntryLocation.crcOf(entry) == location.crc()) {
        return entry;
      }
      throw damaged(path(location) + " is damaged at byte " + location.position(), null);
    } catch (EOFException e) {
      throw damaged(
          path(location) + " ends before byte " + (location.position() + location.length()), e);
    } catch (IOException e) {
      throw isMissing(path(location))
          ? damaged(path(location) + " is missing", e)
          : new StorageException("cannot read " + description + ": " + e, e);
    }
  }

  private Path path(EntryLocation location) {
    return directory.file(location.file());
  }

  private StorageException damaged(String how, @Nullable Exception cause) {
    return StorageException.corrupted("cannot read " + description + ": " + how, cause);
  }

  private static boolean isMissing(Path path) {
    try {
      return !DurableFiles.exists(path);
    } catch (IOException unknown) {
      return false;
    }
  }

  private byte[] bytes(List<EntryLocation> locations) throws IOException {
    EntryLocation location = locations.get(0);
    RandomAccessFile file = file(location.file());
    byte[] entry = new byte[location.length()];
    if (entry.length > WINDOW_BYTES / 2 || (locations.size() == 1 && windowLength == 0)) {
      file.seek(location.position());
      file.readFully(entry);
      return entry;
    }
    long at = location.position() - windowStart;
    if (at < 0 || at + entry.length > windowLength) {
      load(file, location.position(), coalescedReadLength(locations));
      at = 0;
    }
    if (entry.length > windowLength) {
      throw new EOFException();
    }
    System.arraycopy(window, (int) at, entry, 0, entry.length);
    return entry;
  }

  private RandomAccessFile file(long number) throws IOException {
    if (openFile == null || openFile.key() != number) {
      close();
      openFile =
          directory
              .readFiles()
              .take(number, () -> new RandomAccessFile(directory.file(number).toFile(), "r"));
    }
    return openFile.handle();
  }

  /**
   * Returns the length of one disk read that starts at the first location, and covers the following
   * entries as long as they are close together and fit into the read-ahead buffer.
   */
  private static int coalescedReadLength(List<EntryLocation> locations) {
    EntryLocation first = locations.get(0);
    long end = first.position();
    for (EntryLocation location : locations) {
      long next = location.position() + location.length();
      boolean isNear = location.position() >= end && location.position() - end <= GAP_BYTES;
      if (location.file() != first.file() || !isNear || next - first.position() > WINDOW_BYTES) {
        break;
      }
      end = next;
    }
    return (int) (end - first.position());
  }

  private void load(RandomAccessFile file, long position, int bytes) throws IOException {
    if (window.length < bytes) {
      window = new byte[bytes];
    }
    file.seek(position);
    windowStart = position;
    windowLength = 0;
    while (windowLength < bytes) {
      int count = file.read(window, windowLength, bytes - windowLength);
      if (count < 0) {
        return;
      }
      windowLength += count;
    }
  }

  @Override
  public void close() {
    windowLength = 0;
    if (openFile != null) {
      Lease<RandomAccessFile> used = openFile;
      openFile = null;
      directory.readFiles().giveBack(used);
    }
  }
}
