package io.raftlog.internal.shared;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists the causes of an exception. */
public final class Causes {
  /** Bounds the search through an exception's causes, which may form a cycle. */
  private static final int MAX_CAUSES = 100;

  private Causes() {}

  /** Returns an exception and its causes, from the outermost to the root cause. */
  public static Stream<Throwable> of(Throwable thrown) {
    List<Throwable> causes = new ArrayList<>();
    for (Throwable each = thrown;
        each != null && causes.size() < MAX_CAUSES;
        each = each.getCause()) {
      causes.add(each);
    }
    return causes.stream();
  }

  /**
   * Returns the innermost cause of an exception, or the exception itself if it has no cause. The
   * result is not {@linkplain RedactedException redacted}, so do not log its message.
   */
  public static Throwable rootOf(Throwable thrown) {
    return RedactedException.unwrap(of(thrown).reduce((outer, inner) -> inner).orElse(thrown));
  }
}
