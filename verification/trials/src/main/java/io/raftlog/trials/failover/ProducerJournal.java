package io.raftlog.trials.failover;

import io.raftlog.harness.audit.Ledger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Persists how many records a producer has sent, and the offset of each acknowledged record, so
 * that the producer can resume after its process was killed. Owned by the producer's thread.
 *
 * <p>The files are written but not synced: they survive the end of the process, but not a power
 * failure. If an acknowledgement is missing, the producer appends the record again, and the log
 * returns the original offset.
 */
final class ProducerJournal implements AutoCloseable {
  private static final int ENTRY_BYTES = 2 * Long.BYTES;

  private final FileChannel sentFile;
  private final FileChannel acknowledgedFile;
  private final ByteBuffer buffer = ByteBuffer.allocate(ENTRY_BYTES);
  private long sent;
  private long acknowledged;

  private ProducerJournal(FileChannel sentFile, FileChannel acknowledgedFile) throws IOException {
    this.sentFile = sentFile;
    this.acknowledgedFile = acknowledgedFile;
    buffer.clear().limit(Long.BYTES);
    if (sentFile.read(buffer, 0) == Long.BYTES) {
      sent = buffer.getLong(0);
    }
    // The kill may have left an incomplete entry at the end. It does not count, and the next entry
    // overwrites it.
    acknowledged = acknowledgedFile.size() / ENTRY_BYTES;
  }

  /** Opens a producer's journal, or creates an empty one. */
  static ProducerJournal open(Path directory, String producerId) {
    try {
      return new ProducerJournal(
          open(directory.resolve(producerId + ".sent")),
          open(directory.resolve(producerId + ".acknowledged")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static FileChannel open(Path file) throws IOException {
    return FileChannel.open(
        file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  /**
   * Returns the first sequence number that neither this process nor an earlier process can have
   * sent.
   */
  long sent() {
    return sent;
  }

  /** The first sequence that is not known to be in the log. */
  long acknowledged() {
    return acknowledged;
  }

  /** Must be called before each attempt to send a record, including retries. */
  void sending(long sequence) {
    if (sequence >= sent) {
      sent = sequence + 1;
      write(sentFile, buffer.clear().putLong(sent).flip(), 0);
    }
  }

  /**
   * Stores the offset of the next acknowledged record. Must be called in the order of the
   * sequences.
   */
  void acknowledged(long sequence, long offset) {
    if (sequence != acknowledged) {
      throw new IllegalStateException(
          "sequence " + sequence + " is acknowledged, but the next one is " + acknowledged);
    }
    ByteBuffer entry = buffer.clear().putLong(sequence).putLong(offset).flip();
    write(acknowledgedFile, entry, acknowledged * ENTRY_BYTES);
    acknowledged++;
  }

  /** Copies all acknowledgements into a ledger. */
  void copyTo(Ledger ledger) {
    try {
      ByteBuffer entries = ByteBuffer.allocate(Math.toIntExact(acknowledged * ENTRY_BYTES));
      while (entries.hasRemaining()) {
        if (acknowledgedFile.read(entries, entries.position()) < 0) {
          throw new IllegalStateException("the journal has become shorter");
        }
      }
      entries.flip();
      while (entries.hasRemaining()) {
        ledger.acknowledged(entries.getLong(), entries.getLong());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void write(FileChannel file, ByteBuffer bytes, long position) {
    try {
      long at = position;
      while (bytes.hasRemaining()) {
        at += file.write(bytes, at);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try (sentFile;
        acknowledgedFile) {
      // Closes both files, even if closing one of them fails.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
