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

/** Finds free ports on the loopback address. */
public final class FreePorts {
  /**
   * The first port. The range is below the ports that operating systems use for outgoing
   * connections, so no such connection takes a node's port while the node is down.
   */
  private static final int FROM = 20_000;

  private static final int TO = 30_000;
  private static final int MAX_TRIES = 1_000;
  public static final String HOST = "127.0.0.1";

  private FreePorts() {}

  /** Returns {@code count} distinct ports that are currently free. */
  public static List<Integer> find(int count) {
    Set<Integer> ports = new LinkedHashSet<>();
    for (int tries = 0; ports.size() < count; tries++) {
      if (tries == MAX_TRIES) {
        throw new TrialException("found no free ports from " + FROM + " to " + TO);
      }
      int port = ThreadLocalRandom.current().nextInt(FROM, TO);
      if (isFree(port)) {
        ports.add(port);
      }
    }
    return List.copyOf(ports);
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
