package io.raftlog.internal.format.entry;

import io.raftlog.internal.shared.InputSizes;
import java.util.Objects;

/** The rule for the request id of a state machine's command, on members and clients. */
public final class RequestIds {
  /** The maximum length of an id, in bytes of UTF-8. */
  public static final int MAX_BYTES = 255;

  private RequestIds() {}

  /** Rejects an id that is empty, too long or not valid Unicode. */
  public static void check(String id) {
    long bytes = InputSizes.utf8Length(Objects.requireNonNull(id, "request id must not be null"));
    if (bytes == 0 || bytes > MAX_BYTES || !InputSizes.isUnicode(id)) {
      throw new IllegalArgumentException(
          "a request id must be valid Unicode text of 1 to %s bytes of UTF-8, but had %s bytes"
              .formatted(MAX_BYTES, bytes));
    }
  }
}
