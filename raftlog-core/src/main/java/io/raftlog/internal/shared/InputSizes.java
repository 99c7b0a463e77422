package io.raftlog.internal.shared;

import io.raftlog.Header;
import io.raftlog.Message;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Measures a caller's input without copying it, so that a call can reject oversized input before it
 * allocates memory.
 */
public final class InputSizes {
  /** The highest {@code maxBatchBytes} that a log can have, so no call accepts more. */
  public static final int MAX_BYTES = 16 << 20;

  /** The most characters of a rejected text that an error message quotes. */
  private static final int MAX_QUOTED_CHARS = 300;

  private InputSizes() {}

  /** Returns the length of a text in UTF-8. An unpaired surrogate counts as two bytes. */
  public static long utf8Length(String text) {
    long bytes = text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= 0x80) {
        bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
      }
    }
    return bytes;
  }

  /** Whether a text has no unpaired surrogate, which UTF-8 would replace with a question mark. */
  public static boolean isUnicode(String text) {
    return indexOfUnpairedSurrogate(text) < 0;
  }

  private static int indexOfUnpairedSurrogate(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (Character.isBmpCodePoint(text.codePointAt(i))) {
          return i;
        }
        i++;
      }
    }
    return -1;
  }

  /** Encodes a text whose size was checked. Rejects a text that is not {@link #isUnicode}. */
  public static byte[] utf8(String what, String text) {
    int index = indexOfUnpairedSurrogate(text);
    if (index >= 0) {
      throw new IllegalArgumentException(
          what + " contains an unpaired surrogate at index " + index);
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the bytes of a message's payload, key, header names and header values. */
  public static long of(Message message) {
    ByteBuffer key = message.key();
    long bytes = (long) message.payload().remaining() + (key == null ? 0 : key.remaining());
    for (Header header : message.headers()) {
      bytes += utf8Length(header.name()) + header.value().remaining();
    }
    return bytes;
  }

  /** Rejects input that no log can accept, for calls that do not know the log's own limit. */
  public static void check(String what, long bytes) {
    if (bytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          "%s is too large: it has %s bytes, but no log accepts more than %s"
              .formatted(what, bytes, MAX_BYTES));
    }
  }

  /** Returns the escaped beginning of a rejected text, for an error message. */
  public static String abbreviate(String text) {
    return Printable.of(
        text.length() <= MAX_QUOTED_CHARS ? text : text.substring(0, MAX_QUOTED_CHARS) + "...");
  }
}
