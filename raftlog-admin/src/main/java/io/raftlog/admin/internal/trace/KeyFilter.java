package io.raftlog.admin.internal.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.LogRecord;
import io.raftlog.ReadOptions;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;

/**
 * A key that an operator has entered. It matches its UTF-8 bytes and, if it is valid {@code
 * base64:DATA}, also the decoded bytes, as in {@code raftlog read --key}. Immutable.
 */
public final class KeyFilter {
  private static final String BINARY_PREFIX = "base64:";

  private final List<byte[]> candidates;

  public KeyFilter(String key) {
    candidates = candidatesOf(key);
  }

  private static List<byte[]> candidatesOf(String key) {
    byte[] text = key.getBytes(UTF_8);
    try {
      return key.startsWith(BINARY_PREFIX)
          ? List.of(text, Base64.getDecoder().decode(key.substring(BINARY_PREFIX.length())))
          : List.of(text);
    } catch (IllegalArgumentException notBase64) {
      return List.of(text);
    }
  }

  /** The possible bytes of the key, which the caller must not change. */
  List<byte[]> candidates() {
    return candidates;
  }

  public boolean matches(LogRecord record) {
    ByteBuffer key = record.key();
    return key != null && candidates.stream().anyMatch(each -> ByteBuffer.wrap(each).equals(key));
  }

  /** Lets a read skip other keys if possible. The caller must still apply {@link #matches}. */
  public ReadOptions narrow(ReadOptions options) {
    return candidates.size() == 1 ? options.withKey(candidates.get(0)) : options;
  }
}
