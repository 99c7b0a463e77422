package io.raftlog.internal.support;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.InputSizes;

/**
 * Reports that a member has no log of a name. A retry can succeed, because the log may have been
 * created on another member just now, or may be created later. The call had no effect.
 */
public final class UnknownLogException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public UnknownLogException(String message) {
    super(message);
  }

  /** Creates the exception for a lookup on a member. */
  public static UnknownLogException on(NodeId node, String logId) {
    return new UnknownLogException(
        "node %s has no log \"%s\"; check the name, or retry if the log has just been created on another node"
            .formatted(node, InputSizes.abbreviate(logId)));
  }
}
