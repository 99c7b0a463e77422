package io.raftlog.spi;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * One message between two nodes, opaque to the transport: a small header, and a body that may be
 * large. {@link io.raftlog.spi} documents the rules for its buffers.
 *
 * <p>The sender's buffers are shared, not copied. They may belong to entries in the sender's cache,
 * and one frame may be sent to several members concurrently. Raftlog is not notified when a frame
 * was sent or dropped. A transport that holds a frame keeps its entries in memory.
 *
 * <p>A received frame must have the same header bytes and body bytes as the frame that was sent,
 * but the body may be split into buffers differently. A single heap buffer is best, because raftlog
 * otherwise copies the body into one buffer. The received buffers may be retained by raftlog's
 * cache and by the application.
 *
 * <p>Header, body or both may be empty; such a frame is sent like any other. A body may have
 * thousands of buffers, some of them empty, which is more than one gathering write accepts. Most
 * bodies are at most 1 MiB long, or hold one batch of at most {@link
 * io.raftlog.LogOptions#maxBatchBytes}. A transport must still carry bodies of the maximum length.
 *
 * @param priority which frames the transport should send first when it cannot send them all
 *     immediately; ignored in a received frame
 * @param header the header, at most {@link #MAX_HEADER_BYTES}
 * @param body the body's buffers in order, together at most {@link #MAX_BODY_BYTES}; often empty
 */
public record Frame(Priority priority, ByteBuffer header, List<ByteBuffer> body) {
  /** The maximum header size, in bytes: 64 KiB. */
  public static final int MAX_HEADER_BYTES = 64 << 10;

  /**
   * The maximum body size, in bytes: 32 MiB. A receiver may reject a longer one before it allocates
   * memory.
   */
  public static final int MAX_BODY_BYTES = 32 << 20;

  /**
   * Selects one of two queues in which a frame waits when the network is slower than the sender.
   *
   * <p>Use one ordered stream for each priority between two nodes, not one for each frame. The
   * order of frames with different priorities does not matter. Bulk frames should stay in order: a
   * receiver rejects entries that overtake earlier entries, and the leader must then resend them.
   */
  public enum Priority {
    /**
     * Small and urgent frames, such as votes, heartbeats and acknowledgements. They never wait
     * behind bulk frames. They should also be accepted when the queue is full of bulk frames: a
     * follower that gets no heartbeats calls for an election.
     */
    CONTROL,
    /**
     * Frames that carry entries or forwarded appends, and frames without a body that should not
     * overtake such frames.
     */
    BULK
  }

  /**
   * Makes the body's list unmodifiable.
   *
   * @throws IllegalArgumentException when the header or the body is over its limit. A receiver
   *     therefore checks the announced lengths before it creates the frame
   */
  public Frame {
    body = List.copyOf(body);
    if (header.remaining() > MAX_HEADER_BYTES) {
      throw new IllegalArgumentException(
          "frame header has " + header.remaining() + " bytes, limit " + MAX_HEADER_BYTES);
    }
    long bytes = 0;
    for (ByteBuffer part : body) {
      bytes += part.remaining();
    }
    if (bytes > MAX_BODY_BYTES) {
      throw new IllegalArgumentException(
          "frame body has " + bytes + " bytes, limit " + MAX_BODY_BYTES);
    }
  }

  /**
   * Returns the length of the body.
   *
   * @return the bytes of all its buffers
   */
  public int bodyBytes() {
    int bytes = 0;
    for (ByteBuffer part : body) {
      bytes += part.remaining();
    }
    return bytes;
  }
}
