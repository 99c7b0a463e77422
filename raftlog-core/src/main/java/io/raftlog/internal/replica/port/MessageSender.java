package io.raftlog.internal.replica.port;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.RaftMessage;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Sends a message that does not come from the Raft core, such as a forwarded append, to another
 * node.
 */
@FunctionalInterface
public interface MessageSender {
  /**
   * Sends the message, with no guarantee of delivery. The body's buffers are shared and must not
   * change any more.
   */
  void send(NodeId to, RaftMessage message, List<ByteBuffer> body);
}
