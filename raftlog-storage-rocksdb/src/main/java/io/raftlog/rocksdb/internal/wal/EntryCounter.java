package io.raftlog.rocksdb.internal.wal;

import io.raftlog.NodeStartException;
import io.raftlog.rocksdb.internal.files.FileDescriptors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/** Counts the entries in a finished file of the write-ahead log. Stateless, and only reads. */
public final class EntryCounter {
  private static final int TAIL_BUFFER_BYTES = 64 << 10;

  private EntryCounter() {}

  /**
   * Reads a whole file, and returns how many entries were written to it, including entries that
   * were removed or moved later.
   *
   * @return empty if the file may contain further entries that cannot be counted, because it is
   *     unreadable, or contains a corrupt record or the remains of a torn write
   * @throws IOException if the file cannot be opened, perhaps for lack of a file descriptor
   */
  public static OptionalLong count(WalDirectory directory, long number) throws IOException {
    try (WalFile file = WalFile.openReadOnly(directory.file(number))) {
      return file.header().fileNumber() == number ? count(file) : OptionalLong.empty();
    } catch (IOException | NodeStartException e) {
      if (FileDescriptors.mayBeShortage(e)) {
        throw e;
      }
      return OptionalLong.empty();
    }
  }

  private static OptionalLong count(WalFile file) throws IOException {
    WalReader reader = new WalReader(file);
    long position = WalFile.FIRST_RECORD;
    long record = file.header().firstRecord();
    long entries = 0;
    while (reader.find(position, record) == WalReader.Found.RECORD) {
      entries += WalRecord.countEntries(reader.payload(position));
      position = WalFile.end(position, reader.length(position));
      record++;
    }
    return hasOnlyZerosFrom(file, position) ? OptionalLong.of(entries) : OptionalLong.empty();
  }

  private static boolean hasOnlyZerosFrom(WalFile file, long position) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(TAIL_BUFFER_BYTES);
    ByteBuffer part = ByteBuffer.allocate(TAIL_BUFFER_BYTES);
    for (long at = position; at < file.bytes(); at += TAIL_BUFFER_BYTES) {
      file.read(part.clear(), at);
      if (!part.flip().equals(zeros.limit(part.limit()))) {
        return false;
      }
    }
    return true;
  }
}
