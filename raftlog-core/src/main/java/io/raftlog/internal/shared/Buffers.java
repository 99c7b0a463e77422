package io.raftlog.internal.shared;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Copies the remaining bytes of a buffer, without moving its position. */
public final class Buffers {
  private Buffers() {}

  public static byte[] bytesOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  /**
   * Decodes UTF-8, and replaces malformed bytes. {@code Charset.decode} would be slower, because it
   * reads a read-only buffer byte by byte.
   */
  public static String textOf(ByteBuffer buffer) {
    return new String(bytesOf(buffer), StandardCharsets.UTF_8);
  }
}
