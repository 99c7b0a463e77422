package io.raftlog;

/**
 * The port on which a member serves clients; created by {@link RaftLogNode#serveClients}.
 * Thread-safe.
 */
public interface ClientEndpoint extends AutoCloseable {
  /**
   * Returns the address that the endpoint listens on.
   *
   * @return the address, with the assigned port if port 0 was requested
   */
  String address();

  /**
   * Returns the number of connected clients.
   *
   * @return the number of authenticated connections
   */
  int connections();

  /**
   * Stops serving clients, and tells them to fail over to other members. Blocks for up to 3 seconds
   * while their pending writes finish. Closing the node also closes its endpoint.
   */
  @Override
  void close();
}
