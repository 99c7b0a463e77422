package io.raftlog.examples.ledger;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses loopback addresses for the nodes. A service reads them from its configuration. */
final class Addresses {

  private static final String HOST = "127.0.0.1";

  // Neither outgoing connections nor raftlog's other tests use this range, so they cannot take the
  // port of a stopped node.
  private static final int FROM_PORT = 10_000;
  private static final int TO_PORT = 20_000;
  private static final int MAX_TRIES = 100;

  private Addresses() {}

  /** Returns {@code count} addresses whose ports are currently free, as {@code host:port}. */
  static List<String> free(int count) {
    List<String> addresses =
        ThreadLocalRandom.current()
            .ints(MAX_TRIES, FROM_PORT, TO_PORT)
            .distinct()
            .filter(Addresses::isFree)
            .limit(count)
            .mapToObj(port -> HOST + ":" + port)
            .toList();
    if (addresses.size() < count) {
      throw new IllegalStateException(
          "cannot bind %s ports between %s and %s on %s"
              .formatted(count, FROM_PORT, TO_PORT, HOST));
    }
    return addresses;
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
