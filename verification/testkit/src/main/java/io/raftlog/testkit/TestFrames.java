package io.raftlog.testkit;

import io.raftlog.spi.Frame;
import io.raftlog.spi.Frame.Priority;
import io.raftlog.testkit.internal.SeededBytes;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Makes frames to send. A receiver can verify a <em>sealed</em> frame without other data: its
 * header begins with a seed and the length of the body, and all other bytes follow from these.
 */
final class TestFrames {
  /**
   * The length of the shortest header of a sealed frame, which is only the seed and the body's
   * length.
   */
  static final int MIN_SEALED_HEADER_BYTES = Long.BYTES + Integer.BYTES;

  private TestFrames() {}

  static Frame sealed(Priority priority, long seed, int headerBytes, int bodyBytes) {
    ByteBuffer body = ByteBuffer.wrap(bodyOf(seed, bodyBytes));
    return new Frame(
        priority,
        ByteBuffer.wrap(headerOf(seed, headerBytes, bodyBytes)),
        bodyBytes == 0 ? List.of() : List.of(body));
  }

  /** Makes a small control frame without a body. */
  static Frame sealed(long seed) {
    return sealed(Priority.CONTROL, seed, MIN_SEALED_HEADER_BYTES, 0);
  }

  /** Makes a bulk frame with a body. */
  static Frame sealed(long seed, int bodyBytes) {
    return sealed(Priority.BULK, seed, 2 * MIN_SEALED_HEADER_BYTES, bodyBytes);
  }

  private static byte[] headerOf(long seed, int headerBytes, int bodyBytes) {
    byte[] header = SeededBytes.array(~seed, headerBytes);
    ByteBuffer.wrap(header).putLong(seed).putInt(bodyBytes);
    return header;
  }

  private static byte[] bodyOf(long seed, int bodyBytes) {
    return SeededBytes.array(seed, bodyBytes);
  }

  /** The seed of a sealed frame. */
  static long seedOf(Frame frame) {
    return frame.header().getLong(frame.header().position());
  }

  /** Whether a frame is sealed and all of its bytes are unchanged. */
  static boolean isIntact(Frame frame) {
    ByteBuffer header = frame.header();
    if (header.remaining() < MIN_SEALED_HEADER_BYTES) {
      return false;
    }
    int bodyBytes = header.getInt(header.position() + Long.BYTES);
    if (bodyBytes != frame.bodyBytes()) {
      return false;
    }
    byte[] expected = headerOf(seedOf(frame), header.remaining(), bodyBytes);
    return header.equals(ByteBuffer.wrap(expected))
        && bodyOf(frame).equals(ByteBuffer.wrap(bodyOf(seedOf(frame), bodyBytes)));
  }

  /** Whether two frames have the same bytes, however their bodies are split. */
  static boolean sameBytes(Frame one, Frame other) {
    return one.header().equals(other.header())
        && one.bodyBytes() == other.bodyBytes()
        && bodyOf(one).equals(bodyOf(other));
  }

  private static ByteBuffer bodyOf(Frame frame) {
    if (frame.body().size() == 1) {
      return frame.body().get(0);
    }
    ByteBuffer joined = ByteBuffer.allocate(frame.bodyBytes());
    frame.body().forEach(part -> joined.put(part.duplicate()));
    return joined.flip();
  }
}
