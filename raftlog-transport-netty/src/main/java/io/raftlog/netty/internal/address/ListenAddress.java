package io.raftlog.netty.internal.address;

import io.raftlog.NodeId;
import io.raftlog.internal.shared.ModuleWaits;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The socket address on which a node listens.
 *
 * <p>Without a {@code bindAddress}, the node listens on its own address from the member list, with
 * one exception. Debian and Ubuntu have a line {@code 127.0.1.1 <host name>} in /etc/hosts, so a
 * host's own name resolves to loopback, which members on other hosts cannot reach. If there are
 * such members, the node listens on all addresses instead.
 *
 * @param socket the address to bind
 * @param warning a warning for the operator, or null
 */
public record ListenAddress(InetSocketAddress socket, @Nullable String warning) {
  /**
   * How long the other members' names may take to resolve, in all: 2 s. They are looked up only
   * when this node's own address is loopback. A name that does not resolve counts as another host.
   */
  private static final long LOOKUP_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * Chooses the address. Blocks while names are resolved.
   *
   * @param own this node's address among the members, or its {@code bindAddress}
   * @param others the other members' addresses; empty with a {@code bindAddress}
   * @throws java.util.concurrent.CompletionException when this node's address does not resolve
   */
  public static ListenAddress of(Address own, Map<NodeId, Address> others, HostResolver resolver) {
    InetAddress address = ModuleWaits.join(resolver.resolve(own)).get(0);
    InetSocketAddress socket = new InetSocketAddress(address, own.port());
    List<NodeId> elsewhere =
        address.isLoopbackAddress() ? membersOnOtherHosts(own, others, resolver) : List.of();
    if (elsewhere.isEmpty()) {
      return new ListenAddress(socket, null);
    }
    String unreachable =
        " is a loopback address, on which other hosts cannot connect, but these members seem to be"
            + " on other hosts: "
            + elsewhere;
    if (own.isLiteral() || own.host().equalsIgnoreCase("localhost")) {
      return new ListenAddress(
          socket,
          own
              + unreachable
              + "; give this node an address that they can reach, in the configuration of every"
              + " member");
    }
    return new ListenAddress(
        new InetSocketAddress(own.port()),
        own.host()
            + " resolves to "
            + address.getHostAddress()
            + " on this host, perhaps by /etc/hosts; that"
            + unreachable
            + "; listening on all addresses of this host instead; set a bindAddress to choose one");
  }

  /** The members that are on other hosts, judging by their addresses. */
  private static List<NodeId> membersOnOtherHosts(
      Address own, Map<NodeId, Address> others, HostResolver resolver) {
    Map<NodeId, CompletableFuture<List<InetAddress>>> lookups = new TreeMap<>();
    others.forEach(
        (member, address) -> {
          if (!address.host().equalsIgnoreCase(own.host())) {
            lookups.put(member, resolver.resolve(address));
          }
        });
    long deadlineNanos = System.nanoTime() + LOOKUP_NANOS;
    List<NodeId> elsewhere = new ArrayList<>();
    lookups.forEach(
        (member, lookup) -> {
          if (!isLoopback(lookup, deadlineNanos)) {
            elsewhere.add(member);
          }
        });
    return elsewhere;
  }

  private static boolean isLoopback(
      CompletableFuture<List<InetAddress>> lookup, long deadlineNanos) {
    try {
      return ModuleWaits.get(lookup, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
          .get(0)
          .isLoopbackAddress();
    } catch (ExecutionException | TimeoutException unknown) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
