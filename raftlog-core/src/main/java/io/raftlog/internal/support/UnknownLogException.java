package io.raftlog.internal.support;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.InputSizes;
import org.jspecify.annotations.Nullable;

/**
 * Reports that a member has no log of a name. A retry can succeed, because the log may have been
 * created on another member just now, or may be created later. The call had no effect.
 */
public final class UnknownLogException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final @Nullable String logId;

  public UnknownLogException(String message) {
    this(null, message);
  }

  public UnknownLogException(@Nullable String logId, String message) {
    super(message);
    this.logId = logId;
  }

  /** Returns the name of the log, or null if only the message names it. */
  public @Nullable String logId() {
    return logId;
  }

  /** Creates the exception for a lookup on a member. */
  public static UnknownLogException on(NodeId node, String logId) {
    return new UnknownLogException(
        logId,
        "node %s has no log \"%s\"; check the name, or retry if the log has just been created on another node"
            .formatted(node, InputSizes.abbreviate(logId)));
  }
}
