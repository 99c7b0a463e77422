package io.raftlog.trials.outbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** An outbox in a file to which another process adds lines: item i is line i. Not thread-safe. */
final class OutboxFile implements AutoCloseable {
  /**
   * A batch may exceed this by one line of up to 1 MiB, and is still below the limit for one
   * append.
   */
  private static final int MAX_BATCH_BYTES = 1 << 16;

  private static final int MAX_BATCH_ITEMS = 256;
  private static final long POLL_MILLIS = 5;

  private final LineReader lines;

  /** The number of the line that the reader returns next. */
  private long next;

  private List<byte[]> lastBatch = List.of();

  OutboxFile(Path file) {
    try {
      this.lines = new LineReader(Files.newInputStream(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits for the line with a number, and returns it together with the next few lines. */
  List<byte[]> itemsFrom(long number) throws InterruptedException {
    if (number == next - lastBatch.size() && !lastBatch.isEmpty()) {
      return lastBatch; // the batch was refused, and is sent again
    }
    while (next < number) {
      byte[] unused = take();
    }
    List<byte[]> batch = new ArrayList<>();
    batch.add(take());
    int bytes = batch.get(0).length;
    while (bytes < MAX_BATCH_BYTES && batch.size() < MAX_BATCH_ITEMS) {
      Optional<byte[]> line = poll();
      if (line.isEmpty()) {
        break;
      }
      batch.add(line.get());
      bytes += line.get().length;
    }
    lastBatch = batch;
    return batch;
  }

  /** Waits for the next line. */
  private byte[] take() throws InterruptedException {
    Optional<byte[]> line = poll();
    while (line.isEmpty()) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      line = poll();
    }
    return line.get();
  }

  private Optional<byte[]> poll() {
    try {
      Optional<byte[]> line = lines.next();
      next += line.isPresent() ? 1 : 0;
      return line;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      lines.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
