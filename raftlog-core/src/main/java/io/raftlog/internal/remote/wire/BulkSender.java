package io.raftlog.internal.remote.wire;

import com.google.protobuf.UnsafeByteOperations;
import io.raftlog.internal.format.entry.Lz4;
import io.raftlog.internal.remote.proto.Bulk;
import io.raftlog.internal.remote.proto.Part;
import io.raftlog.internal.remote.proto.Request;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the frames of a connection that carry records: compressed, split into parts, and paced by a
 * {@link SendWindow}. These frames keep their order. All other frames bypass this class, so pings,
 * leases and commits overtake even a large record. Not thread-safe; the connection's lock or thread
 * guards it.
 *
 * <p>A frame is compressed with LZ4, unless it is small or recent frames did not shrink. The
 * receiver checks both sizes before it allocates memory. A member that has no memory for another
 * large upload replies to its first part with {@code Later}.
 */
public final class BulkSender {
  /**
   * The minimum size of a frame that is worth compressing. Smaller frames gain nothing from
   * compression, and are so short that they do not delay other frames.
   */
  public static final int MIN_BYTES = 256;

  /** The maximum size of a part. With its envelope, it fits into a socket buffer of 64 KiB. */
  public static final int MAX_PART_BYTES = 63 << 10;

  /**
   * The maximum number of frames that are sent without trying compression, after compression has
   * failed to shrink a frame by an eighth.
   */
  private static final int MAX_SKIPPED = 63;

  private static final int MAX_EXPECTED_RATIO = 16;
  private static final byte[] PROBE = frameOf(Bulk.newBuilder().setProbe(true));
  private static final byte[] ECHO = frameOf(Bulk.newBuilder().setEcho(true));

  /**
   * A frame that waits to be sent. {@code plainLength} is its length before compression, or 0 if
   * this class has not compressed it.
   */
  // The array component is safe, because instances are never compared and the array is never
  // changed.
  @SuppressWarnings("ArrayRecordComponent")
  private record Queued(Request head, byte[] bytes, int plainLength) {}

  private final Consumer<byte[]> channel;
  private final LongSupplier clock;
  private final SendWindow window;
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();
  private long queuedBytes;
  private long progressNanos;

  /** How many bytes of the first queued frame were sent. */
  private int sentOfFirst;

  private int compressionPause;
  private int framesToSkip;
  private double lastRatio = 1;

  public BulkSender(Consumer<byte[]> channel, LongSupplier clock) {
    this.channel = channel;
    this.clock = clock;
    this.window = new SendWindow(() -> channel.accept(PROBE), clock.getAsLong());
  }

  /**
   * Encodes a bulk message. Its field has the same number in a request and in a reply, so the bytes
   * are valid as either.
   */
  private static byte[] frameOf(Bulk.Builder bulk) {
    return Request.newBuilder().setBulk(bulk).build().toByteArray();
  }

  /**
   * Queues a frame, and sends as much as the window allows.
   *
   * @param head the request without its data, which lets a member throttle the request before all
   *     parts have arrived. For a reply, it holds only the request's id
   */
  public void send(Request head, byte[] frame) {
    byte[] compressed = tryCompress(frame);
    Queued queued =
        compressed == null
            ? new Queued(head, frame, 0)
            : new Queued(head, compressed, frame.length);
    queue(queued, frame.length);
  }

  /** Queues a frame whose content is already compressed, and expands to {@code plainBytes}. */
  public void sendCompressed(Request head, byte[] frame, int plainBytes) {
    queue(new Queued(head, frame, 0), plainBytes);
  }

  private void queue(Queued queued, int plainBytes) {
    lastRatio = Math.min(MAX_EXPECTED_RATIO, (double) plainBytes / queued.bytes.length);
    progressNanos = queue.isEmpty() ? clock.getAsLong() : progressNanos;
    queue.add(queued);
    queuedBytes += queued.bytes.length;
    flush();
  }

  private byte @Nullable [] tryCompress(byte[] frame) {
    if (frame.length < MIN_BYTES || framesToSkip-- > 0) {
      return null;
    }
    byte[] compressed =
        Lz4.tryCompress(ByteBuffer.wrap(frame), frame.length, 0, frame.length - frame.length / 8);
    boolean saves = compressed != null;
    framesToSkip = saves ? 0 : compressionPause;
    compressionPause = saves ? 0 : Math.min(2 * compressionPause + 1, MAX_SKIPPED);
    return compressed;
  }

  private void flush() {
    long now = clock.getAsLong();
    while (!queue.isEmpty() && window.tryOpen(now)) {
      Queued first = queue.element();
      int length =
          Math.min(first.bytes.length - sentOfFirst, Math.min(MAX_PART_BYTES, window.stepBytes()));
      channel.accept(
          length == first.bytes.length && first.plainLength == 0
              ? first.bytes
              : nextPart(first, length));
      window.sent(length, now);
      sentOfFirst += length;
      if (sentOfFirst == first.bytes.length) {
        queuedBytes -= queue.remove().bytes.length;
        sentOfFirst = 0;
      }
    }
  }

  private byte[] nextPart(Queued frame, int length) {
    Part.Builder part =
        Part.newBuilder()
            .setData(UnsafeByteOperations.unsafeWrap(frame.bytes, sentOfFirst, length));
    if (sentOfFirst == 0) {
      part.setLength(frame.bytes.length).setPlainLength(frame.plainLength);
      if (frame.bytes.length > MAX_PART_BYTES) {
        part.setHead(frame.head);
      }
    }
    return frameOf(Bulk.newBuilder().setPart(part));
  }

  /**
   * Handles a flow-control message from the other end. A <i>probe</i> asks for an acknowledgement
   * of the data before it, and an <i>echo</i> is that acknowledgement; see {@link SendWindow}.
   */
  public void onSignal(Bulk signal) {
    if (signal.hasProbe()) {
      channel.accept(ECHO);
    } else if (signal.hasEcho()) {
      progressNanos = clock.getAsLong();
      window.echoed(clock.getAsLong());
      flush();
    }
  }

  /**
   * Drops the queued frames whose {@code head}, as passed to {@link #send}, matches the predicate.
   * This includes a frame that is partly sent.
   */
  public void discard(Predicate<Request> which) {
    if (sentOfFirst > 0 && which.test(queue.element().head)) {
      sentOfFirst = 0;
      channel.accept(frameOf(Bulk.newBuilder().setAbort(true)));
    }
    queue.removeIf(frame -> which.test(frame.head));
    queuedBytes = queue.stream().mapToLong(frame -> frame.bytes.length).sum();
  }

  /** Frees the queued frames of a closed connection. */
  public void clear() {
    queue.clear();
    queuedBytes = 0;
  }

  /**
   * Whether frames are queued, and the other end has acknowledged nothing since the time {@code
   * nanos}.
   */
  public boolean isBlockedSince(long nanos) {
    return !queue.isEmpty() && progressNanos - nanos <= 0;
  }

  /** Whether any queued frame's {@code head}, as passed to {@link #send}, matches the predicate. */
  public boolean holds(Predicate<Request> which) {
    return !queue.isEmpty() && queue.stream().anyMatch(frame -> which.test(frame.head));
  }

  /** See {@link LinkSpeed}. */
  public boolean isLinkFast() {
    return window.speed.isFast();
  }

  /** The memory that queued frames occupy. */
  public long queuedBytes() {
    return queuedBytes;
  }

  /**
   * Estimates how many more uncompressed bytes can be queued before the queue fills the given
   * number of send windows.
   */
  public long spareBytes(int windows) {
    return (long)
        (Math.max(window.stepBytes(), windows * window.bytes() - (queuedBytes - sentOfFirst))
            * lastRatio);
  }
}
