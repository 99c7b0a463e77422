package io.raftlog.internal.remote.client;

import io.raftlog.internal.events.RequestBatch;
import io.raftlog.internal.remote.proto.KeyRequest;
import io.raftlog.internal.remote.proto.Request;
import io.raftlog.internal.remote.wire.KeyMessages;
import java.util.Set;

/**
 * A client's call with a {@link RequestBatch}. Guarded by the lock of the {@link MemberLink} until
 * the call's reply completes.
 *
 * <p>After a failover, two members may run copies of the call. If one copy is stored and trimmed,
 * the other member no longer finds the id. Each copy therefore carries an offset that the log had
 * reached before the first copy was sent, and a member does not append if its log starts after that
 * offset.
 *
 * <p>If the member makes no attempt after a failover, the outcome is unknown. Without a failover,
 * the client has only missed a trim, and resends the call with a newer offset.
 */
final class RemoteRequests {
  private final LogMirror mirror;
  private final KeyRequest.Builder encoded;
  private final Call call;

  RemoteRequests(RequestBatch batch, LogMirror mirror, long nowNanos) {
    this.mirror = mirror;
    this.encoded = KeyMessages.encode(batch).toBuilder();
    this.call =
        new Call(
            Call.Kind.WRITE,
            Set.of(Call.Trait.NEEDS_KEY_INDEX, Call.Trait.REQUESTS),
            nowNanos,
            batch.bytes(),
            (message, passed) -> fill(message));
    call.mayBeInLog = batch.sinceOffset().isPresent();
  }

  Call call() {
    return call;
  }

  /** The offset that the last copy of the call has carried. */
  long sinceOffset() {
    return encoded.getSinceOffset();
  }

  private void fill(Request.Builder message) {
    if (!call.mayBeInLog) {
      encoded.setSinceOffset(mirror.endOffset);
    }
    message.setKeyRequest(encoded);
  }
}
