package io.raftlog.internal.events;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Checks and encodes the keys, ids and versions that callers pass. */
public final class Arguments {
  private static final int MAX_ID_BYTES = 255;

  private Arguments() {}

  /** Returns a key's UTF-8 bytes. */
  public static ByteBuffer key(String key) {
    return ByteBuffer.wrap(utf8(key, "key"));
  }

  /** Returns the UTF-8 bytes of an append's id. */
  public static byte[] id(String id) {
    byte[] bytes = utf8(id, "id");
    if (bytes.length == 0 || bytes.length > MAX_ID_BYTES) {
      throw new IllegalArgumentException(
          "an id must be 1 to %s bytes of UTF-8, but was %s".formatted(MAX_ID_BYTES, bytes.length));
    }
    return bytes;
  }

  public static void checkVersion(long version) {
    if (version < 0) {
      throw new IllegalArgumentException(
          "the version of a key must not be negative, but was %s; a new key has version 0"
              .formatted(version));
    }
  }

  /** Rejects unpaired surrogates, which would give different texts the same bytes. */
  static byte[] utf8(String text, String what) {
    byte[] bytes =
        Objects.requireNonNull(text, what + " must not be null").getBytes(StandardCharsets.UTF_8);
    if (!new String(bytes, StandardCharsets.UTF_8).equals(text)) {
      throw new IllegalArgumentException(what + " contains an unpaired surrogate");
    }
    return bytes;
  }
}
