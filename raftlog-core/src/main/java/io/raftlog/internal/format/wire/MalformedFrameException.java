package io.raftlog.internal.format.wire;

import org.jspecify.annotations.Nullable;

/**
 * Thrown for bytes that are not a header that this version understands: corrupted, hostile, or of a
 * newer protocol version. The receiver must drop the frame; no part of it has had an effect. The
 * exception has no stack trace, since a peer can cause any number of them; the message says what
 * did not match.
 */
public final class MalformedFrameException extends RuntimeException {
  private static final long serialVersionUID = 1;

  MalformedFrameException(String message) {
    this(message, null);
  }

  MalformedFrameException(String message, @Nullable Throwable cause) {
    super(message, cause, false, false);
  }
}
