package io.raftlog.internal.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Streams a snapshot into the log. Owned by the background thread. */
final class SnapshotOutput extends OutputStream {
  /** Small, so that commands of other nodes do not queue up behind a snapshot. */
  private static final int MAX_PART_BYTES = 64 << 10;

  private static final int MAX_PARTS_IN_FLIGHT = 2;

  private final MachineLog log;
  private final SnapshotLease lease;
  private final Progress progress;
  private final ByteBuffer part;
  private final ArrayDeque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
  private long length;

  /** The log's failure; kept, because the application may have caught it. */
  private @Nullable RuntimeException failure;

  SnapshotOutput(MachineLog log, SnapshotLease lease) {
    this.log = log;
    this.lease = lease;
    this.progress = new Progress(log, "writes a snapshot: bytes=");
    this.part = ByteBuffer.allocate(Math.min(MAX_PART_BYTES, log.config.maxBatchBytes() / 2));
  }

  /** Writes a state and the end mark, and returns the length when all is committed. */
  long save(MachineState<?> state) throws IOException {
    try {
      state.save(this);
      sendPart();
    } catch (IOException | RuntimeException e) {
      if (failure != null) {
        throw failure;
      }
      throw e;
    }
    inFlight.add(lease.append(new Signal(Signal.Kind.END, length)));
    inFlight.forEach(log::await);
    return length;
  }

  @Override
  public void write(int value) throws IOException {
    if (!part.hasRemaining()) {
      sendPart();
    }
    part.put((byte) value);
  }

  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    Objects.checkFromIndexSize(from, count, bytes.length);
    for (int done = 0; done < count; ) {
      if (!part.hasRemaining()) {
        sendPart();
      }
      int step = Math.min(count - done, part.remaining());
      part.put(bytes, from + done, step);
      done += step;
    }
  }

  private void sendPart() throws IOException {
    try {
      if (failure != null) {
        throw failure;
      }
      if (inFlight.size() == MAX_PARTS_IN_FLIGHT) {
        log.await(inFlight.remove());
      }
      inFlight.add(lease.append(new Signal(Signal.Kind.PART, length, part.duplicate().flip())));
    } catch (RuntimeException e) {
      failure = e;
      throw new IOException("the snapshot cannot be appended", e);
    }
    length += part.position();
    part.clear();
    progress.report(length);
  }
}
