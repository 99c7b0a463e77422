package io.raftlog.internal.consumer;

import io.raftlog.NodeId;
import java.nio.ByteBuffer;

/** A client connection, as seen by the consumer code of the member that serves it. Thread-safe. */
public interface ClientSession {
  NodeId client();

  String principal();

  /** The client's connection epoch, which starts at 1 and increases at each reconnect. */
  long connectionEpoch();

  boolean mayConsume(String logId, String name);

  /** Sends the client an encoded {@code ConsumerHeartbeat} with an assignment. */
  void sendAssignment(ByteBuffer report);

  /** Rejects one of the client's consumers, because it lacks permissions or a limit is reached. */
  void rejectConsumer(long consumer, boolean lacksRights, String why);
}
