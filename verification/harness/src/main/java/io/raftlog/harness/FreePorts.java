package io.raftlog.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds free ports on the loopback address. Thread-safe.
 *
 * <p>A port stays unbound until its server starts, and while the server is down. To keep other
 * tests from taking it then, each JVM claims a block of ports, and cycles through that block. The
 * testkit's {@code FreePorts} claims the same blocks in the same way.
 */
public final class FreePorts {
  /**
   * The first port. The range is below the ports that operating systems use for outgoing
   * connections, so no such connection takes a node's port while the node is down.
   */
  private static final int FROM = 20_000;

  private static final int BLOCK_SIZE = 1_000;
  private static final int BLOCKS = 12;

  public static final String HOST = "127.0.0.1";

  /** Occupies the first free port of this JVM's block until the JVM ends. */
  private static final ServerSocket CLAIM = claimBlock();

  /** Starts at random, so that JVMs that must share a block are unlikely to collide. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(BLOCK_SIZE));

  private FreePorts() {}

  private static ServerSocket claimBlock() {
    int start = ThreadLocalRandom.current().nextInt(BLOCKS);
    for (int attempt = 0; attempt < BLOCKS * BLOCK_SIZE; attempt++) {
      // When all blocks are claimed, JVMs share them.
      int port = FROM + (start + attempt) % BLOCKS * BLOCK_SIZE + attempt / BLOCKS;
      try {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
      } catch (IOException taken) {
        // Try the next block.
      }
    }
    throw tooFewPorts(FROM, BLOCKS * BLOCK_SIZE);
  }

  /**
   * Returns {@code count} distinct ports that are currently free. A port is returned again only
   * after the rest of the block has been tried.
   */
  public static List<Integer> find(int count) {
    int first = CLAIM.getLocalPort() / BLOCK_SIZE * BLOCK_SIZE;
    Set<Integer> ports = new LinkedHashSet<>();
    for (int tries = 0; ports.size() < count; tries++) {
      if (tries == BLOCK_SIZE) {
        throw tooFewPorts(first, BLOCK_SIZE);
      }
      int port = first + Math.floorMod(NEXT.getAndIncrement(), BLOCK_SIZE);
      if (isFree(port)) {
        ports.add(port);
      }
    }
    return List.copyOf(ports);
  }

  private static TrialException tooFewPorts(int first, int size) {
    return new TrialException("too few free ports from " + first + " to " + (first + size - 1));
  }

  /** Returns one address, as {@code host:port}. */
  public static String address() {
    return HOST + ":" + find(1).get(0);
  }

  /** Returns an address for each node, in the given order. */
  public static Map<String, String> addressesFor(List<String> nodeIds) {
    List<Integer> ports = find(nodeIds.size());
    Map<String, String> addresses = new LinkedHashMap<>();
    for (int i = 0; i < nodeIds.size(); i++) {
      addresses.put(nodeIds.get(i), HOST + ":" + ports.get(i));
    }
    return addresses;
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
