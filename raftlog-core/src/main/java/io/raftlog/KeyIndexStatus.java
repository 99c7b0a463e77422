package io.raftlog;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The state of a log's key index on one member; see {@link RaftLogNode#keyIndex}. Immutable. */
public final class KeyIndexStatus {
  private final long lag;
  private final @Nullable String problem;

  KeyIndexStatus(long lag, @Nullable String problem) {
    this.lag = lag;
    this.problem = problem;
  }

  /**
   * Returns how far the index is behind the log. The index catches up ten times a second, and
   * whenever a call needs it.
   *
   * @return the number of retained records that are not indexed yet
   */
  public long lag() {
    return lag;
  }

  /**
   * Returns why this member cannot serve {@link Events} now, such as a rebuild of its index.
   *
   * @return the reason; empty while the index works
   */
  public Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  @Override
  public String toString() {
    return "KeyIndexStatus[lag=%s, problem=%s]".formatted(lag, problem());
  }
}
