package io.raftlog.internal.events;

import io.raftlog.internal.support.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/** Computes the hashes that a decider stores in headers. */
final class Fingerprints {
  private static final int BYTES = 16;

  private Fingerprints() {}

  /** Returns the start of the SHA-256 of the parts, each preceded by its length, in hexadecimal. */
  static String of(List<ByteBuffer> parts) {
    MessageDigest sha256 = Sha256.newDigest();
    for (ByteBuffer part : parts) {
      sha256.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, part.remaining()));
      sha256.update(part.duplicate());
    }
    return HexFormat.of().formatHex(sha256.digest(), 0, BYTES);
  }
}
