package io.raftlog.internal.support;

import io.raftlog.internal.shared.Printable;

/**
 * Reports through a call's future that a client, or the member that it is connected to, has
 * rejected the call's arguments. The call had no effect.
 */
public final class RefusedArgumentException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public RefusedArgumentException(String message) {
    super(Printable.of(message));
  }
}
