package io.raftlog.internal.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Streams a snapshot into the log. Owned by the background thread.
 *
 * <p>Its window of bytes in flight equals the bytes of other records that were committed during one
 * part's round trip. So the snapshot and the commands share the log evenly, and neither queues
 * behind the other.
 */
final class SnapshotOutput extends OutputStream {
  /** Small, so that commands of other nodes do not queue up behind a snapshot. */
  private static final int MAX_PART_BYTES = 64 << 10;

  private static final int MIN_PARTS_IN_FLIGHT = 2;

  /** The parts in flight take at most a quarter of the log's limit. */
  private static final int IN_FLIGHT_SHARES = 4;

  /**
   * A part in flight. {@code logBytes} is the applied byte count that the log would reach with this
   * part if no other records were appended.
   */
  private record Sent(CompletableFuture<?> append, long logBytes) {}

  private final MachineLog log;
  private final Function<Signal, CompletableFuture<?>> sink;
  private final Progress progress;
  private final ByteBuffer part;
  private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
  private long windowParts = MIN_PARTS_IN_FLIGHT;
  private volatile long length;

  /** The log's failure; kept, because the application may have caught it. */
  private @Nullable RuntimeException failure;

  SnapshotOutput(MachineLog log, Function<Signal, CompletableFuture<?>> sink) {
    this.log = log;
    this.sink = sink;
    this.progress = new Progress(log, "is writing a snapshot: bytes=");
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
    CompletableFuture<?> end = sink.apply(new Signal(Signal.Kind.END, length));
    inFlight.forEach(sent -> log.await(sent.append()));
    log.await(end);
    return length;
  }

  /** The bytes written so far, for any thread; the value may be outdated. */
  long writtenBytes() {
    return length + part.position();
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
      log.checkOpen();
      while (inFlight.size() >= windowParts) {
        awaitOldest();
      }
      Signal signal = new Signal(Signal.Kind.PART, length, part.duplicate().flip());
      long logBytes = appliedBytes() + (inFlight.size() + 1L) * part.capacity();
      inFlight.add(new Sent(sink.apply(signal), logBytes));
    } catch (RuntimeException e) {
      failure = e;
      throw new IOException("the snapshot cannot be appended", e);
    }
    long sent = length + part.position();
    part.clear();
    length = sent;
    progress.report(sent);
  }

  private void awaitOldest() {
    Sent oldest = inFlight.remove();
    log.await(oldest.append());
    long others = appliedBytes() - oldest.logBytes();
    long most = log.config.maxInFlightBytes() / IN_FLIGHT_SHARES;
    // Commits come in bursts, so one quiet round trip must not close the window.
    long wanted = Math.max(windowParts - 1, Math.min(others, most) / part.capacity());
    windowParts = Math.max(MIN_PARTS_IN_FLIGHT, wanted);
  }

  private long appliedBytes() {
    return log.replica.machine().appliedBytes();
  }
}
