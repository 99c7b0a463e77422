package io.raftlog.rocksdb.wal;

import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Writes the original bytes of entries over their damaged places. In place, the checksum of the
 * surrounding record matches again, which a start may check. Any thread.
 */
public final class EntryRewriter {
  private EntryRewriter() {}

  /**
   * Writes and syncs an entry for each place.
   *
   * @param what describes the entries, for messages
   * @param endFile makes the writer begin the next file, and waits for that
   * @throws StorageException when an entry is not the one that was stored there, or cannot be
   *     written
   */
  public static void rewrite(
      String what,
      WalDirectory directory,
      List<EntryLocation> places,
      List<ByteBuffer> entries,
      Runnable endFile) {
    try {
      int count = Math.min(places.size(), entries.size());
      for (int next = 0; next < count; ) {
        long number = places.get(next).file();
        keepWriterOut(directory, number, endFile);
        try (RandomAccessFile file = new RandomAccessFile(directory.file(number).toFile(), "rw")) {
          for (; next < count && places.get(next).file() == number; next++) {
            write(file, places.get(next), entries.get(next));
          }
          file.getFD().sync();
        }
      }
      directory.sync();
    } catch (IOException e) {
      throw new StorageException(
          "cannot repair " + what + ": " + directory.readable(e.toString()), e);
    }
  }

  /**
   * The writer stores the last block of its file again with each record. A repair in that block
   * could write an older state of it over acknowledged records, so the writer must leave the file
   * first.
   */
  private static void keepWriterOut(WalDirectory directory, long number, Runnable endFile)
      throws IOException {
    long newest = directory.files().stream().mapToLong(WalDirectory::number).max().orElse(0);
    if (newest < number) {
      throw new IOException("the newest file, " + directory.file(number) + ", is missing");
    }
    if (newest == number) {
      endFile.run();
    }
  }

  private static void write(RandomAccessFile file, EntryLocation place, ByteBuffer entry)
      throws IOException {
    if (!place.equals(EntryLocation.of(place.file(), place.position(), entry))) {
      throw new IOException("another entry was stored at " + place);
    }
    byte[] bytes = new byte[entry.remaining()];
    entry.duplicate().get(bytes);
    file.seek(place.position());
    file.write(bytes);
  }
}
