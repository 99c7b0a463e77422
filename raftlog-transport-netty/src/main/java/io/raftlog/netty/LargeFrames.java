package io.raftlog.netty;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory for frames of which only a part has arrived. raftlog's clients split their
 * requests into small frames, but any program that connects can send large frames. Owned by the
 * event loop.
 *
 * <p>A connection that is waiting for memory stops reading. While any connection is waiting, a
 * connection that holds memory is closed if it receives less than 16 KiB in two seconds.
 */
final class LargeFrames {
  private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int MIN_PROGRESS_BYTES = 16 << 10;

  private record Hold(int bytes, int filledBytes, long sinceNanos) {}

  private final long capacityBytes;
  private final Map<ClientConnection, Hold> holders = new LinkedHashMap<>();
  private final Map<ClientConnection, Integer> waiters = new LinkedHashMap<>();
  private long heldBytes;

  LargeFrames(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  /**
   * Reserves memory for a frame. Returns false if the connection must wait; it is resumed once the
   * memory is reserved.
   */
  boolean tryHold(ClientConnection connection, int bytes) {
    if (!holders.containsKey(connection) && !waiters.containsKey(connection)) {
      // When the capacity is used up, a reserve of another 50% remains for smaller frames, so that
      // slow uploads of large frames do not delay them. A frame is admitted to the reserve if it
      // needs at most 1/16 of the reserve's free part.
      if (heldBytes < capacityBytes
          || 16L * bytes <= capacityBytes / 2 - (heldBytes - capacityBytes)) {
        hold(connection, bytes);
      } else {
        waiters.put(connection, bytes);
      }
    }
    return holders.containsKey(connection);
  }

  private void hold(ClientConnection connection, int bytes) {
    holders.put(connection, new Hold(bytes, 0, System.nanoTime()));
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
                int filled = connection.filledBytes();
                if (filled - hold.filledBytes() >= MIN_PROGRESS_BYTES) {
                  holders.replace(connection, new Hold(hold.bytes(), filled, now));
                } else if (now - hold.sinceNanos() >= HOLD_NANOS) {
                  connection.fail(
                      "the client is sending a large frame too slowly, while other clients wait for the memory");
                }
              });
    }
  }
}
