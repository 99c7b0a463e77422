package io.raftlog.netty;

import io.netty.channel.Channel;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of accepted connections whose handshake is incomplete. Any thread may call it.
 *
 * <p>At the limit, the connection that has waited longest is closed, not the new one. A member
 * finishes its handshake within a round trip, so slow connections from other hosts cannot lock
 * members out.
 */
// Netty's futures can be ignored: a failure closes the connection, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
final class PendingHandshakes {
  /**
   * The maximum number of incomplete handshakes, far above the number of members that reconnect
   * together. Each such connection buffers at most one greeting or gossip message. With TLS it also
   * has a TLS engine, and up to 64 KiB of an incomplete TLS record.
   */
  static final int CAPACITY = 64;

  private final ReentrantLock lock = new ReentrantLock();
  private final Set<Channel> waiting = new LinkedHashSet<>();
  private final NodeLogger log;

  PendingHandshakes(NodeLogger log) {
    this.log = log;
  }

  void enter(Channel channel) {
    Channel evicted = add(channel);
    if (evicted != null) {
      log.limitedWarn(
          "lobby",
          () ->
              "too many connections without a handshake limit="
                  + CAPACITY
                  + " closing remote="
                  + evicted.remoteAddress());
      evicted.close();
    }
    channel.closeFuture().addListener(closed -> leave(channel));
  }

  private @Nullable Channel add(Channel channel) {
    lock.lock();
    try {
      Channel eldest = null;
      if (waiting.size() >= CAPACITY) {
        Iterator<Channel> inOrder = waiting.iterator();
        eldest = inOrder.next();
        inOrder.remove();
      }
      waiting.add(channel);
      return eldest;
    } finally {
      lock.unlock();
    }
  }

  /** Called when the connection's handshake has succeeded, or the connection is closed. */
  void leave(Channel channel) {
    lock.lock();
    try {
      waiting.remove(channel);
    } finally {
      lock.unlock();
    }
  }
}
