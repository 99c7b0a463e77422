package io.raftlog.internal.support;

import io.raftlog.internal.shared.Printable;

/** Reports through a call's future that a member does not support it. The call had no effect. */
public final class RefusedOperationException extends UnsupportedOperationException {
  private static final long serialVersionUID = 1;

  public RefusedOperationException(String message) {
    super(Printable.of(message));
  }
}
