package io.raftlog.rocksdb.internal.wal;

import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Repairs corrupt entries by overwriting them with their original bytes. Because the repair is in
 * place, the checksum of the enclosing record, which startup may verify, matches again. Any thread
 * may call it.
 */
public final class EntryRewriter {
  private EntryRewriter() {}

  /**
   * Overwrites each location with the entry at the same list position, and syncs the files.
   *
   * @param what describes the entries, for messages
   * @param endFile makes the writer roll over to a new file, and waits until it has
   * @throws StorageException when an entry is not the one that was stored there, or cannot be
   *     written
   */
  public static void rewrite(
      String what,
      WalDirectory directory,
      List<EntryLocation> locations,
      List<ByteBuffer> entries,
      Runnable endFile) {
    try {
      int count = Math.min(locations.size(), entries.size());
      for (int next = 0; next < count; ) {
        long number = locations.get(next).file();
        rollOverIfCurrentFile(directory, number, endFile);
        try (RandomAccessFile file = new RandomAccessFile(directory.file(number).toFile(), "rw")) {
          for (; next < count && locations.get(next).file() == number; next++) {
            write(file, locations.get(next), entries.get(next));
          }
          file.getFD().sync();
        }
      }
      directory.sync();
    } catch (IOException e) {
      throw new StorageException("cannot repair " + what + ": " + e, e);
    }
  }

  /**
   * Makes the writer roll over to a new file if it is using the file to be repaired. The writer
   * rewrites the last block of its file with each record, bypassing the page cache. A repair in
   * that block goes through the cache, and could overwrite acknowledged records with stale bytes.
   */
  private static void rollOverIfCurrentFile(WalDirectory directory, long number, Runnable endFile)
      throws IOException {
    long newest = directory.files().stream().mapToLong(WalDirectory::number).max().orElse(0);
    if (newest < number) {
      throw new IOException("the newest file, " + directory.file(number) + ", is missing");
    }
    if (newest == number) {
      endFile.run();
    }
  }

  private static void write(RandomAccessFile file, EntryLocation location, ByteBuffer entry)
      throws IOException {
    if (!location.equals(EntryLocation.of(location.file(), location.position(), entry))) {
      throw new IOException("another entry was stored at " + location);
    }
    byte[] bytes = new byte[entry.remaining()];
    entry.duplicate().get(bytes);
    file.seek(location.position());
    file.write(bytes);
  }
}
