package io.raftlog;

/** Serves clients on a member; see {@link RaftLogNode#serveClients}. Any thread may call. */
public interface ClientEndpoint extends AutoCloseable {
  /**
   * Where clients connect.
   *
   * @return the address that the endpoint listens on, with the real port
   */
  String address();

  /**
   * Counts the clients.
   *
   * @return how many are connected and have shown a valid token
   */
  int connections();

  /** Stops serving; the clients move to other members. Closing the node does this too. */
  @Override
  void close();
}
