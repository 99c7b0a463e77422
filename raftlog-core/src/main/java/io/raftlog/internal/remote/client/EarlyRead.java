package io.raftlog.internal.remote.client;

import io.raftlog.ReadOptions;
import io.raftlog.internal.remote.proto.Read;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests a fast subscriber's next reply before the last one is decoded, so that the member and
 * the client work at the same time. The subscriber's next read takes that call over if it asks for
 * the same records. Guarded by the lock of the {@link MemberLink}.
 *
 * <p>A client has at most one such call, because the memory budget does not count its reply.
 */
final class EarlyRead {
  /** A call that no read has taken over after this time is dropped. */
  private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** What a read asks for. {@code position} has only the offset and the slices. */
  record Wish(LogChannel log, Read position, ReadOptions options) {
    /** Whether the reply to this wish also satisfies another, which may allow more records. */
    boolean satisfies(Wish other) {
      return log.equals(other.log)
          && position.equals(other.position)
          && options.maxRecords() <= other.options.maxRecords()
          && options.withMaxRecords(other.options.maxRecords()).equals(other.options);
    }
  }

  private record Pending(Wish wish, Call call) {}

  private @Nullable Pending pending;

  /** Sends a call, unless an earlier one still waits for its read. */
  void maybeStart(Wish wish, Supplier<Call> newCall) {
    if (pending == null) {
      Call call = newCall.get();
      Pending started = new Pending(wish, call);
      pending = wish.log.add(call) == null ? started : null;
    }
  }

  /** Returns the call that was sent for a read, or null if the read must send its own. */
  @Nullable Call tryTake(Wish wish) {
    Pending found = pending;
    if (found == null || !found.wish.satisfies(wish)) {
      return null;
    }
    pending = null;
    return found.call;
  }

  /** Drops a call whose subscriber has stopped, slowed down or changed its slices. */
  void tick(long nowNanos) {
    Pending found = pending;
    if (found != null && nowNanos - found.call.calledNanos >= KEEP_NANOS) {
      pending = null;
      found.wish.log.cancel(found.call);
    }
  }
}
