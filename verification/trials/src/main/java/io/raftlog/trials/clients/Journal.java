package io.raftlog.trials.clients;

import java.io.Closeable;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A file to which all clients append the records that they have handled or had acknowledged. Each
 * entry is a single unbuffered write, so it survives {@code kill -9}. Any thread may add entries;
 * one thread reads them.
 */
final class Journal implements Closeable {
  /**
   * A divisor of the page size, so that no entry spans two pages and a kill cannot leave a partial
   * entry.
   */
  private static final int ENTRY_BYTES = 32;

  /**
   * A record that was acknowledged or handled.
   *
   * @param client the number of the client that saw it
   * @param producer the number of the client that published it
   * @param millis the wall clock, which all processes share
   */
  record Entry(int client, int producer, long sequence, long offset, long millis) {}

  private final FileOutputStream out;
  private final FileInputStream in;
  private final List<Entry> entries = new ArrayList<>();

  private Journal(Path file) throws IOException {
    out = new FileOutputStream(file.toFile(), true);
    in = new FileInputStream(file.toFile());
  }

  static Journal ofAcknowledged(Path directory) throws IOException {
    return new Journal(directory.resolve("acknowledged"));
  }

  static Journal ofHandled(Path directory) throws IOException {
    return new Journal(directory.resolve("handled"));
  }

  void add(int client, int producer, long sequence, long offset) {
    ByteBuffer entry = ByteBuffer.allocate(ENTRY_BYTES).putInt(client).putInt(producer);
    entry.putLong(sequence).putLong(offset).putLong(System.currentTimeMillis());
    try {
      out.write(entry.array());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the entries of all processes so far, in write order. Later calls add to the same list.
   */
  List<Entry> entries() {
    try {
      ByteBuffer added = ByteBuffer.wrap(in.readNBytes(in.available() / ENTRY_BYTES * ENTRY_BYTES));
      while (added.hasRemaining()) {
        entries.add(
            new Entry(
                added.getInt(), added.getInt(), added.getLong(), added.getLong(), added.getLong()));
      }
      return entries;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    out.close();
    in.close();
  }
}
