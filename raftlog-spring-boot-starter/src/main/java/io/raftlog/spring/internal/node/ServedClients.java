package io.raftlog.spring.internal.node;

import io.raftlog.ClientAccess;
import io.raftlog.ClientEndpoint;
import io.raftlog.NodeStartException;
import io.raftlog.RaftLogNode;
import io.raftlog.spi.ClientAcceptor;
import io.raftlog.spring.RaftLogListeners;
import io.raftlog.spring.internal.StartFailure;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Serves clients while the application context runs. Spring starts this bean when all singletons
 * exist, which is after the state machines have started, and stops it before it closes the state
 * machines. Thread-safe.
 */
public final class ServedClients implements ClientEndpoint, SmartLifecycle {
  private final RaftLogNode node;
  private final Supplier<ClientAcceptor> acceptors;
  private final ClientAccess access;
  private volatile @Nullable ClientEndpoint endpoint;

  public ServedClients(RaftLogNode node, Supplier<ClientAcceptor> acceptors, ClientAccess access) {
    this.node = node;
    this.acceptors = acceptors;
    this.access = access;
  }

  @Override
  public void start() {
    ClientAcceptor acceptor = StartFailure.ofProperties(acceptors);
    try {
      endpoint = node.serveClients(acceptor, access);
    } catch (NodeStartException e) {
      throw new StartFailure(String.valueOf(e.getMessage()), "Check raftlog.serve.address.", e);
    } catch (IllegalArgumentException e) {
      throw new StartFailure(
          String.valueOf(e.getMessage()),
          "Set raftlog.tls.bundle to enable TLS. For other setups, see tls-bundle and without-tls under raftlog.serve.",
          e);
    }
  }

  @Override
  public void stop() {
    ClientEndpoint current = endpoint;
    endpoint = null;
    if (current != null) {
      current.close();
    }
  }

  @Override
  public boolean isRunning() {
    return endpoint != null;
  }

  @Override
  public int getPhase() {
    return RaftLogListeners.PHASE;
  }

  @Override
  public String address() {
    ClientEndpoint current = endpoint;
    if (current == null) {
      throw new IllegalStateException(
          "the client endpoint has no address, because the application context is not running");
    }
    return current.address();
  }

  @Override
  public int connections() {
    ClientEndpoint current = endpoint;
    return current == null ? 0 : current.connections();
  }

  @Override
  public void close() {
    stop();
  }
}
