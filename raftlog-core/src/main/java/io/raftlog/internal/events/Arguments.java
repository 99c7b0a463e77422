package io.raftlog.internal.events;

import io.raftlog.Message;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.shared.InputSizes;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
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
    long length = InputSizes.utf8Length(Objects.requireNonNull(id, "id must not be null"));
    if (length == 0 || length > MAX_ID_BYTES) {
      throw new IllegalArgumentException(
          "an id must be 1 to %s bytes of UTF-8, but was %s".formatted(MAX_ID_BYTES, length));
    }
    return utf8(id, "id");
  }

  /** Rejects keys that together are too large for any append. */
  static void checkKeySizes(Collection<String> keys) {
    long bytes = 0;
    for (String key : keys) {
      bytes += EntryLayout.RECORD_HEADER_BYTES + keyLength(key);
    }
    InputSizes.check("the list of keys", bytes);
  }

  /** Returns the events, with the key added to each event that has no key. */
  static List<Message> withDefaultKey(String key, List<Message> events) {
    long keyBytes = keyLength(key);
    long bytes = 0;
    for (Message event : events) {
      bytes += EntryLayout.RECORD_HEADER_BYTES + (event.key() == null ? keyBytes : 0);
    }
    InputSizes.check("the list of events with their keys", bytes);
    return events.stream()
        .map(event -> event.key() == null ? event.withTextKey(key) : event)
        .toList();
  }

  private static long keyLength(String key) {
    return InputSizes.utf8Length(Objects.requireNonNull(key, "key must not be null"));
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
    Objects.requireNonNull(text, () -> what + " must not be null");
    InputSizes.check(what, InputSizes.utf8Length(text));
    return InputSizes.utf8(what, text);
  }
}
