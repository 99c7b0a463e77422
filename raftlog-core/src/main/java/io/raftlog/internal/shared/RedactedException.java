package io.raftlog.internal.shared;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stands for a converter's exception in a chain of causes that may be logged. It shows the
 * original's class and stack trace, but not its message, which can quote a payload, key or header.
 */
public final class RedactedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Null after deserialization. */
  private final transient @Nullable Throwable original;

  private RedactedException(Throwable original, @Nullable RedactedException cause) {
    super(original.getClass().getName(), cause);
    this.original = original;
    setStackTrace(original.getStackTrace());
  }

  /** Redacts an exception and all its causes. */
  public static RedactedException of(Throwable thrown) {
    List<Throwable> chain = Causes.of(thrown).toList();
    RedactedException redacted = null;
    for (int i = chain.size() - 1; i >= 0; i--) {
      redacted = new RedactedException(unwrap(chain.get(i)), redacted);
    }
    return Objects.requireNonNull(redacted);
  }

  /** Returns the original of a redacted exception, or else the argument. Do not log the result. */
  public static Throwable unwrap(Throwable thrown) {
    return thrown instanceof RedactedException redacted && redacted.original != null
        ? redacted.original
        : thrown;
  }
}
