package io.raftlog.spi;

import io.raftlog.NodeId;

/** Connects one client to members; see {@link io.raftlog.RaftLogClient}. Any thread may call. */
public interface ClientDialer extends AutoCloseable {
  /**
   * Prepares to dial. Called once, before {@link #dial}.
   *
   * @param client the client's id
   * @throws IllegalArgumentException when its settings are invalid or unsafe
   * @throws IllegalStateException when it was started before
   */
  void start(NodeId client);

  /**
   * Begins to connect to a member, to another one than last time if it knows one. Does not block,
   * and does not call the receiver.
   *
   * @param receiver also learns of a failure to connect
   * @return the connection, which takes frames at once
   */
  ClientChannel dial(ClientChannel.Receiver receiver);

  /** Closes all connections, and ends its threads. Blocks briefly. */
  @Override
  void close();
}
