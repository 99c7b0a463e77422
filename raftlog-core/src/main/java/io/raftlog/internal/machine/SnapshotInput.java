package io.raftlog.internal.machine;

import io.raftlog.ReadOptions;
import io.raftlog.internal.replica.log.LogEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Streams a committed snapshot out of the log. Owned by the background thread. */
final class SnapshotInput extends InputStream {
  /** Reads the bytes of a snapshot. */
  interface Loader {
    void load(InputStream from) throws IOException;
  }

  private final LongFunction<LogEntry> entries;
  private final LongConsumer progress;
  private @Nullable LogEntry entry;
  private long nextOffset;
  private ByteBuffer part = ByteBuffer.allocate(0);
  private long length;
  private boolean hasEnded;

  /**
   * The exception from reading the log, if any. It is kept so that it can be rethrown, because the
   * application's {@code load} may have caught it.
   */
  private @Nullable RuntimeException failure;

  SnapshotInput(MachineLog log, long beginOffset) {
    this(
        offset -> awaitEntry(log, offset),
        new Progress(log, "is loading a snapshot: bytes=")::report,
        beginOffset);
  }

  /** Reads from {@code entries}, which returns the entry that holds an offset. */
  SnapshotInput(LongFunction<LogEntry> entries, LongConsumer progress, long beginOffset) {
    this.entries = entries;
    this.progress = progress;
    this.nextOffset = beginOffset + 1;
  }

  private static LogEntry awaitEntry(MachineLog log, long offset) {
    if (offset >= log.endOffset()) {
      // The replica publishes the snapshot's committed offset slightly before it makes the
      // records that were applied with it readable, so wait for those records.
      log.await(
          log.replica
              .reader()
              .readEnd(ReadOptions.DEFAULT.withAtLeast(offset + 1), log.ports.nowNanos()));
    }
    return log.entry(offset);
  }

  /** Passes the snapshot to a loader, and returns the snapshot's length in bytes. */
  long load(Loader loader) throws IOException {
    try {
      loader.load(this);
    } catch (IOException | RuntimeException e) {
      if (failure != null) {
        throw failure;
      }
      throw e;
    }
    return length;
  }

  @Override
  public int read() throws IOException {
    return fill() ? part.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] bytes, int from, int count) throws IOException {
    Objects.checkFromIndexSize(from, count, bytes.length);
    if (count > 0 && !fill()) {
      return -1;
    }
    int step = Math.min(count, part.remaining());
    part.get(bytes, from, step);
    return step;
  }

  /**
   * Returns the bytes left in the snapshot record that is being read. As with a file, the result is
   * zero only at the end of the snapshot.
   */
  @Override
  public int available() throws IOException {
    return fill() ? part.remaining() : 0;
  }

  private boolean fill() throws IOException {
    try {
      if (failure != null) {
        throw failure;
      }
      while (!part.hasRemaining() && !hasEnded) {
        readRecord(nextOffset++);
      }
      return part.hasRemaining();
    } catch (RuntimeException e) {
      failure = e;
      throw new IOException("the snapshot cannot be read from the log", e);
    }
  }

  private void readRecord(long offset) {
    if (entry == null || !entry.holds(offset)) {
      entry = entries.apply(offset);
    }
    if (!entry.isInternal(offset)) {
      return;
    }
    Signal signal = Signal.decode(entry.record(offset));
    if (signal.kind() == Signal.Kind.PART || signal.kind() == Signal.Kind.END) {
      if (signal.number() != length) {
        throw new IllegalStateException(
            "the snapshot part at offset %s follows %s bytes instead of %s"
                .formatted(offset, length, signal.number()));
      }
      part = signal.body();
      length += part.remaining();
      hasEnded = signal.kind() == Signal.Kind.END;
      progress.accept(length);
    }
  }
}
