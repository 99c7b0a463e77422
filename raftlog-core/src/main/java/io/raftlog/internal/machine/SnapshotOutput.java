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
 * Streams a snapshot into the log as a series of records, called parts. Used only by the background
 * thread.
 *
 * <p>The bytes in flight are limited to the bytes of other records that were committed during one
 * part's round trip. The snapshot and the commands therefore share the log's throughput evenly, and
 * neither queues behind the other.
 */
final class SnapshotOutput extends OutputStream {
  /**
   * The maximum size of a part. It is small so that commands of other nodes do not queue up behind
   * a snapshot.
   */
  private static final int MAX_PART_BYTES = 64 << 10;

  private static final int MIN_PARTS_IN_FLIGHT = 2;

  /** The parts in flight may use at most a quarter of the log's {@code maxInFlightBytes}. */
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

  /**
   * The exception from appending to the log, if any. It is kept so that it can be rethrown, because
   * the application's {@code save} may have caught it.
   */
  private @Nullable RuntimeException failure;

  SnapshotOutput(MachineLog log, Function<Signal, CompletableFuture<?>> sink) {
    this.log = log;
    this.sink = sink;
    this.progress = new Progress(log, "is writing a snapshot: bytes=");
    this.part = ByteBuffer.allocate(Math.min(MAX_PART_BYTES, log.config.maxBatchBytes() / 2));
  }

  /**
   * Writes a state followed by the END signal, waits until all parts are committed, and returns the
   * snapshot's length in bytes.
   */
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

  /**
   * Returns the number of bytes written so far. Any thread may call this, but may see an outdated
   * value.
   */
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
    long max = log.config.maxInFlightBytes() / IN_FLIGHT_SHARES;
    // Shrink the window by at most one part at a time. Commits come in bursts, so one round trip
    // without other records does not mean that the load has ended.
    long wanted = Math.max(windowParts - 1, Math.min(others, max) / part.capacity());
    windowParts = Math.max(MIN_PARTS_IN_FLIGHT, wanted);
  }

  private long appliedBytes() {
    return log.replica.machine().appliedBytes();
  }
}
