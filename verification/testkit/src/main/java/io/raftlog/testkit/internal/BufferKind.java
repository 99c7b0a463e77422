package io.raftlog.testkit.internal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The kinds of {@link ByteBuffer} that a caller may pass. */
public enum BufferKind {
  /** On the heap; the array has exactly the remaining bytes. */
  HEAP,
  /** On the heap; the array has other bytes before and after the remaining ones. */
  OFFSET,
  /** Like {@link #OFFSET}, but sliced: position 0 is not the start of the array. */
  SLICE,
  /** On the heap and read-only: the array is not accessible. */
  READ_ONLY,
  /** Direct. */
  DIRECT,
  /** Direct, with other bytes before and after the remaining ones. */
  DIRECT_OFFSET,
  /** Direct and read-only. */
  DIRECT_READ_ONLY,
  /** On the heap, in little-endian byte order. */
  LITTLE_ENDIAN;

  private static final int BEFORE = 7;
  private static final int AFTER = 5;

  /** Returns a new buffer of this kind; its remaining bytes are a copy of {@code bytes}. */
  public ByteBuffer of(byte[] bytes) {
    return switch (this) {
      case HEAP -> ByteBuffer.wrap(bytes.clone());
      case OFFSET -> surrounded(ByteBuffer.allocate(BEFORE + bytes.length + AFTER), bytes);
      case SLICE -> OFFSET.of(bytes).slice();
      case READ_ONLY -> OFFSET.of(bytes).asReadOnlyBuffer();
      case DIRECT -> ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
      case DIRECT_OFFSET ->
          surrounded(ByteBuffer.allocateDirect(BEFORE + bytes.length + AFTER), bytes);
      case DIRECT_READ_ONLY -> DIRECT_OFFSET.of(bytes).asReadOnlyBuffer();
      case LITTLE_ENDIAN -> HEAP.of(bytes).order(ByteOrder.LITTLE_ENDIAN);
    };
  }

  private static ByteBuffer surrounded(ByteBuffer target, byte[] bytes) {
    while (target.hasRemaining()) {
      target.put((byte) 0x5a);
    }
    target.position(BEFORE).put(bytes);
    return target.position(BEFORE).limit(BEFORE + bytes.length);
  }
}
