package io.raftlog.internal.remote.wire;

import io.raftlog.internal.format.entry.Lz4;
import io.raftlog.internal.format.entry.MalformedEntryException;
import io.raftlog.internal.remote.proto.Part;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles and decompresses the frames that a {@link BulkSender} has split into parts. Not
 * thread-safe; the connection's lock or thread guards it.
 */
public final class BulkReceiver {
  /**
   * The frame that is being reassembled. Null between two frames, and while the parts of a rejected
   * frame arrive.
   */
  private byte @Nullable [] frame;

  private int missingBytes;
  private int plainLength;

  /**
   * Adds a part. A frame's compressed and uncompressed lengths are checked before memory is
   * allocated for it.
   *
   * @param maxBytes the limit for a frame, before and after decompression
   * @param admits tests the first part of a frame; if it returns false, the frame is dropped
   * @return the frame that this part completes, or null
   * @throws MalformedEntryException if the part is invalid
   */
  public byte @Nullable [] add(Part part, int maxBytes, Predicate<Part> admits) {
    if (missingBytes == 0) {
      checkLengths(part, maxBytes);
      missingBytes = part.getLength();
      plainLength = part.getPlainLength();
      frame = admits.test(part) ? new byte[missingBytes] : null;
    } else if (part.getLength() != 0) {
      throw new MalformedEntryException("a frame began before the previous frame was complete");
    }
    int length = part.getData().size();
    if (length == 0 || length > missingBytes) {
      throw new MalformedEntryException(
          "a part must have 1 to %s bytes, but had %s".formatted(missingBytes, length));
    }
    byte[] joined = frame;
    if (joined != null) {
      part.getData().copyTo(joined, joined.length - missingBytes);
    }
    missingBytes -= length;
    if (missingBytes > 0 || joined == null) {
      return null;
    }
    frame = null;
    return plainLength == 0 ? joined : decompress(joined);
  }

  private static void checkLengths(Part first, int maxBytes) {
    if (first.getLength() < 1
        || first.getLength() > maxBytes
        || first.getPlainLength() < 0
        || first.getPlainLength() > Math.min(maxBytes, (long) first.getLength() * Lz4.MAX_RATIO)) {
      throw new MalformedEntryException(
          "invalid frame size: %s bytes, or %s after decompression; the limit is %s"
              .formatted(first.getLength(), first.getPlainLength(), maxBytes));
    }
  }

  private byte[] decompress(byte[] block) {
    byte[] plain = new byte[plainLength];
    if (!Lz4.tryDecompress(block, plain)) {
      throw new MalformedEntryException("a compressed frame is corrupt");
    }
    return plain;
  }

  /** Drops the incomplete frame. */
  public void abort() {
    frame = null;
    missingBytes = 0;
  }

  /** The memory that the incomplete frame occupies. */
  public int heldBytes() {
    return frame == null ? 0 : frame.length;
  }
}
