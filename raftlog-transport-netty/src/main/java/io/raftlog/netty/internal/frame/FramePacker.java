package io.raftlog.netty.internal.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.raftlog.spi.Frame.Priority;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Turns queued frames into packets. Owned by the connection's event loop.
 *
 * <p>Many small frames share one buffer; a large one is split over several. The bytes are copied
 * once, from the heap to direct memory. The operating system can send from direct memory only, so
 * otherwise Netty would copy each buffer separately. Only the next piece of a frame is copied, so a
 * frame of 32 MiB to a slow peer costs no more direct memory than a small one.
 */
public final class FramePacker {
  /**
   * The minimum size of a piece of a large frame: 1 KiB. If the current buffer has less space left,
   * the frame continues in the next buffer.
   */
  private static final int MIN_PIECE_BYTES = 1 << 10;

  /** Thrown when there is no memory for a buffer now. Nothing was packed, and nothing is lost. */
  public static final class NoBufferException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoBufferException(OutOfMemoryError cause) {
      super(cause);
    }
  }

  private final OutboundQueue queue;
  private final ByteBufAllocator allocator;
  private final CRC32C crc = new CRC32C();
  private @Nullable FrameCursor control;
  private @Nullable FrameCursor bulk;

  public FramePacker(OutboundQueue queue, ByteBufAllocator allocator) {
    this.queue = queue;
    this.allocator = allocator;
  }

  /** Whether {@link #pack} has nothing to do. */
  public boolean isIdle() {
    return control == null && bulk == null && queue.isEmpty();
  }

  /** Like {@link #pack(int)}, without a further limit. */
  public @Nullable ByteBuf pack() {
    return pack(PacketHeader.MAX_PACKET_BYTES);
  }

  /**
   * The next packets, together at most {@link PacketHeader#MAX_PACKET_BYTES}, or null when there
   * are no frames. The caller releases the buffer.
   *
   * @param maxBytes a further limit on the size of the buffer; at least 2 KiB
   * @throws NoBufferException when there is no memory for a buffer; the caller tries again later
   */
  public @Nullable ByteBuf pack(int maxBytes) {
    FrameCursor frame = next();
    if (frame == null) {
      return null;
    }
    // Allocate no more than the queued bytes, or each small write to a slow peer would occupy a
    // full-size buffer. The buffer still fits at least one packet, because the queue counts an
    // overhead for each frame that exceeds the packet header.
    long wanted = Math.min(Math.min(maxBytes, PacketHeader.MAX_PACKET_BYTES), queue.bytes());
    ByteBuf out = allocate((int) wanted);
    try {
      do {
        packInto(out, frame);
        frame = next();
      } while (frame != null && fits(frame, out.writableBytes()));
      return out;
    } catch (Throwable e) {
      out.release();
      throw e;
    }
  }

  private ByteBuf allocate(int bytes) {
    try {
      return allocator.directBuffer(bytes, PacketHeader.MAX_PACKET_BYTES);
    } catch (OutOfMemoryError e) {
      throw new NoBufferException(e);
    }
  }

  /**
   * Returns the next frame to pack. Control frames come first, and a partly packed frame precedes
   * others of its priority.
   */
  private @Nullable FrameCursor next() {
    if (control == null) {
      control = queue.poll(Priority.CONTROL);
    }
    if (control != null) {
      return control;
    }
    if (bulk == null) {
      bulk = queue.poll(Priority.BULK);
    }
    return bulk;
  }

  private static boolean fits(FrameCursor frame, int freeBytes) {
    return freeBytes >= PacketHeader.BYTES + Math.min(frame.remaining(), MIN_PIECE_BYTES);
  }

  private void packInto(ByteBuf out, FrameCursor frame) {
    int start = out.writerIndex();
    int payload = Math.min(frame.remaining(), out.writableBytes() - PacketHeader.BYTES);
    int offset = frame.offset();
    out.writeZero(PacketHeader.BYTES);
    frame.copyTo(out, payload);
    crc.reset();
    crc.update(out.internalNioBuffer(start + PacketHeader.BYTES, payload));
    int payloadCrc = (int) crc.getValue();
    new PacketHeader(
            PacketHeader.Type.FRAME,
            frame.priority(),
            frame.headerBytes(),
            frame.bodyBytes(),
            offset,
            payload,
            payloadCrc)
        .set(out, start, crc);
    if (frame.remaining() == 0) {
      finish(frame);
    }
  }

  private void finish(FrameCursor frame) {
    queue.release(frame);
    switch (frame.priority()) {
      case CONTROL -> control = null;
      case BULK -> bulk = null;
    }
  }
}
