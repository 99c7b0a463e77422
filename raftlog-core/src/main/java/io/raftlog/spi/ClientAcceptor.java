package io.raftlog.spi;

import io.raftlog.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Accepts the connections of clients on a member; see {@link io.raftlog.RaftLogNode#serveClients}.
 * It must behave as if single-threaded: receiver calls and tasks never run concurrently. Tasks run
 * in order, and never inside {@link #execute}. After {@link #close} they are dropped.
 */
public interface ClientAcceptor extends Executor, AutoCloseable {
  /**
   * Begins to listen. Called once; blocks.
   *
   * @param member the node that serves the clients
   * @param receivers creates the receiver of each new connection
   * @return the address that it listens on
   * @throws io.raftlog.NodeStartException when it cannot listen; nothing is left open
   * @throws IllegalArgumentException when its settings are unsafe
   */
  String start(NodeId member, Function<ClientChannel, ClientChannel.Receiver> receivers);

  /** Runs the queued tasks, then closes all connections and stops listening. Blocks briefly. */
  @Override
  void close();

  /**
   * Returns why this acceptor cannot work again until the node is restarted, for example because
   * its thread has died. The node then logs the reason, and is neither alive nor ready. Any thread
   * may call this method at any time; it must not block.
   *
   * @return the reason; empty by default, and after a normal close
   */
  default Optional<String> permanentFailure() {
    return Optional.empty();
  }

  /**
   * Returns the status of the client port's certificates, for the node's status and metrics. Any
   * thread may call this method at any time; it must not block.
   *
   * @return the certificates in any order; empty by default
   */
  default List<CertificateStatus> certificates() {
    return List.of();
  }
}
