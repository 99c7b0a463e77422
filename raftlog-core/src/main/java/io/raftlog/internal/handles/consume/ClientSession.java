package io.raftlog.internal.handles.consume;

import io.raftlog.NodeId;
import java.nio.ByteBuffer;

/** One connection of a client, as the consumers of its member see it. Any thread. */
public interface ClientSession {
  NodeId client();

  String principal();

  /** The number of this connection among those of its client, from 1. */
  long attachment();

  boolean mayConsume(String logId, String name);

  /** Sends the client an encoded {@link ConsumerHeartbeat} with a grant. */
  void grant(ByteBuffer report);

  /** Ends one of the client's consumers: for lack of rights, or else of room. */
  void refuse(long consumer, boolean lacksRights, String why);
}
