package io.raftlog.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds free TCP ports for tests. Each port is returned once, until all have been used.
 *
 * <p>The ports are below the range from which operating systems take the local ports of outgoing
 * connections. A port of that range can be free when it is checked, and then be taken by an
 * outgoing connection of any process before the test binds it. Even a transport's attempt to
 * connect to that port can take it.
 */
public final class FreePorts {
  private static final int FIRST = 20_000;
  private static final int COUNT = 12_000;

  private static final int BLOCK = 1_000;

  /**
   * Occupies the first port of the block in which this JVM starts its search, until the JVM ends.
   * Concurrent test JVMs therefore start in different blocks.
   */
  private static final ServerSocket CLAIM = claimBlock();

  private static final AtomicInteger NEXT = new AtomicInteger(CLAIM.getLocalPort() - FIRST);

  private FreePorts() {}

  private static ServerSocket claimBlock() {
    int blocks = COUNT / BLOCK;
    int start = ThreadLocalRandom.current().nextInt(blocks);
    for (int attempt = 0; attempt < COUNT; attempt++) {
      // When all blocks are claimed, JVMs share them.
      int port = FIRST + (start + attempt) % blocks * BLOCK + attempt / blocks;
      try {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
      } catch (IOException taken) {
        // Try the next block.
      }
    }
    throw noFreePort();
  }

  /**
   * Finds a free port.
   *
   * @return a port that is free on the loopback address
   */
  public static int next() {
    for (int attempt = 0; attempt < COUNT; attempt++) {
      int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException taken) {
        // Try the next port.
      }
    }
    throw noFreePort();
  }

  private static IllegalStateException noFreePort() {
    return new IllegalStateException(
        "no free TCP port between " + FIRST + " and " + (FIRST + COUNT - 1));
  }
}
