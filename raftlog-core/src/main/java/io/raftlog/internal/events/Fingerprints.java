package io.raftlog.internal.events;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/** Computes the hashes that a decider stores in headers. */
final class Fingerprints {
  private static final int BYTES = 16;

  private Fingerprints() {}

  /** Returns the start of the SHA-256 of the parts, each preceded by its length, in hexadecimal. */
  static String of(List<ByteBuffer> parts) {
    MessageDigest sha256;
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM lacks SHA-256, which every JVM must have", e);
    }
    for (ByteBuffer part : parts) {
      sha256.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, part.remaining()));
      sha256.update(part.duplicate());
    }
    return HexFormat.of().formatHex(sha256.digest(), 0, BYTES);
  }
}
