package io.raftlog.simulation.operations;

import io.raftlog.NodeId;
import io.raftlog.simulation.cluster.SimulatedThreads;
import io.raftlog.simulation.cluster.World;
import io.raftlog.spi.ClientAcceptor;
import io.raftlog.spi.ClientChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The port on which a simulated member accepts clients, and the thread that serves them. */
final class ClientPort implements ClientAcceptor {
  private final World world;
  private final NodeProcess process;
  private final SimulatedThreads thread;
  private final List<ClientSocket> sockets = new ArrayList<>();
  private @Nullable Function<ClientChannel, ClientChannel.Receiver> receivers;

  ClientPort(World world, NodeProcess process) {
    this.world = world;
    this.process = process;
    this.thread = new SimulatedThreads(world, process, () -> false);
  }

  @Override
  public String start(NodeId member, Function<ClientChannel, ClientChannel.Receiver> newReceivers) {
    receivers = newReceivers;
    return member.value();
  }

  boolean isOpen() {
    return receivers != null;
  }

  ClientSocket accept(ClientLink.Path toClient) {
    ClientSocket socket = new ClientSocket(world, toClient, process.id(), this);
    socket.limitFrames(ClientChannel.FIRST_FRAME_BYTES);
    sockets.add(socket);
    execute(() -> socket.receiveWith(Objects.requireNonNull(receivers).apply(socket)));
    return socket;
  }

  @Override
  public void execute(Runnable task) {
    if (isOpen()) {
      thread.callBackLater(task);
    }
  }

  @Override
  public void close() {
    if (!isOpen()) {
      return; // A crashed process says no goodbye to its clients.
    }
    thread.runCallbacks();
    sockets.forEach(ClientSocket::close);
    thread.runCallbacks();
    receivers = null;
  }

  /** Ends the connections of a dead process. Clients notice only if its host is still running. */
  void crash() {
    if (isOpen()) {
      receivers = null;
      sockets.forEach(world.newRandom().chance(0.5) ? ClientSocket::close : ClientSocket::vanish);
    }
  }
}
