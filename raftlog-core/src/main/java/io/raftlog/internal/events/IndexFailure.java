package io.raftlog.internal.events;

import java.util.function.Supplier;

/** Marks a failure of the key index itself, after which the index is dropped and rebuilt. */
final class IndexFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  IndexFailure(String reason) {
    super(reason);
  }

  private IndexFailure(Throwable cause) {
    super(cause.toString(), cause);
  }

  /** Calls the storage, and wraps whatever it throws. */
  static <T> T guard(Supplier<T> call) {
    try {
      return call.get();
    } catch (RuntimeException | Error e) {
      throw new IndexFailure(e);
    }
  }
}
