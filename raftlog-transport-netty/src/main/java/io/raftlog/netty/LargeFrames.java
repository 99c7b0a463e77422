package io.raftlog.netty;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory for frames of which only a part has arrived. A connection waits for its turn,
 * without reading. One that holds memory for two seconds while others wait is closed. Owned by the
 * event loop.
 */
final class LargeFrames {
  private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(2);

  private record Hold(int bytes, long sinceNanos) {}

  private final long capacityBytes;
  private final Map<ClientConnection, Hold> holders = new LinkedHashMap<>();
  private final Map<ClientConnection, Integer> waiters = new LinkedHashMap<>();
  private long heldBytes;

  LargeFrames(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  /** Returns false if the connection must wait; it is resumed when it holds the bytes. */
  boolean tryHold(ClientConnection connection, int bytes) {
    if (!holders.containsKey(connection) && !waiters.containsKey(connection)) {
      if (heldBytes < capacityBytes) {
        hold(connection, bytes);
      } else {
        waiters.put(connection, bytes);
      }
    }
    return holders.containsKey(connection);
  }

  private void hold(ClientConnection connection, int bytes) {
    holders.put(connection, new Hold(bytes, System.nanoTime()));
    heldBytes += bytes;
  }

  void release(ClientConnection connection) {
    waiters.remove(connection);
    Hold hold = holders.remove(connection);
    heldBytes -= hold == null ? 0 : hold.bytes();
    while (heldBytes < capacityBytes && !waiters.isEmpty()) {
      ClientConnection next = waiters.keySet().iterator().next();
      hold(next, Objects.requireNonNull(waiters.remove(next)));
      next.resume();
    }
  }

  void closeSlowHolders() {
    long now = System.nanoTime();
    if (!waiters.isEmpty()) {
      Map.copyOf(holders)
          .forEach(
              (connection, hold) -> {
                if (now - hold.sinceNanos() >= HOLD_NANOS) {
                  connection.fail(
                      "the client is sending a large frame too slowly, while other clients wait for the memory");
                }
              });
    }
  }
}
