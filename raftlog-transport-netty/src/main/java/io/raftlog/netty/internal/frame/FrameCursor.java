package io.raftlog.netty.internal.frame;

import io.netty.buffer.ByteBuf;
import io.raftlog.spi.Frame;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Tracks how much of an outbound frame has been copied into network packets. Created by the sending
 * thread, then owned by the connection's event loop.
 */
public final class FrameCursor {
  /**
   * The approximate heap overhead of a queued frame. It counts against the queue's limit, so that
   * empty frames are bounded too.
   */
  public static final int OVERHEAD_BYTES = 160;

  private final Frame.Priority priority;
  private final int headerBytes;
  private final int bodyBytes;
  private final ByteBuffer[] parts;
  private int part;
  private int offset;

  /** Remembers the frame's buffers as they are now; they are not copied. */
  public FrameCursor(Frame frame) {
    List<ByteBuffer> body = frame.body();
    parts = new ByteBuffer[1 + body.size()];
    parts[0] = frame.header().duplicate();
    for (int i = 0; i < body.size(); i++) {
      parts[i + 1] = body.get(i).duplicate();
    }
    priority = frame.priority();
    headerBytes = frame.header().remaining();
    bodyBytes = frame.bodyBytes();
  }

  Frame.Priority priority() {
    return priority;
  }

  int headerBytes() {
    return headerBytes;
  }

  int bodyBytes() {
    return bodyBytes;
  }

  /** The bytes that the frame counts against its queue's limit. */
  int costBytes() {
    return headerBytes + bodyBytes + OVERHEAD_BYTES;
  }

  /** How many bytes of header + body were copied so far. */
  int offset() {
    return offset;
  }

  /** How many bytes of header + body are left. */
  int remaining() {
    return headerBytes + bodyBytes - offset;
  }

  /**
   * Appends the next {@code bytes} bytes to a buffer. The frame must have that many left, and
   * {@code out} must have space for them.
   */
  void copyTo(ByteBuf out, int bytes) {
    int left = bytes;
    while (left > 0) {
      ByteBuffer source = parts[part];
      if (!source.hasRemaining()) {
        part++;
      } else if (source.remaining() <= left) {
        left -= source.remaining();
        out.writeBytes(source);
      } else {
        int limit = source.limit();
        source.limit(source.position() + left);
        out.writeBytes(source);
        source.limit(limit);
        left = 0;
      }
    }
    offset += bytes;
  }
}
