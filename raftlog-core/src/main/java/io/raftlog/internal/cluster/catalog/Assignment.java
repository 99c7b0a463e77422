package io.raftlog.internal.cluster.catalog;

import io.raftlog.NodeId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The role that a membership change gives to one node.
 *
 * @param address the node's address, or an empty string if the node is being removed
 */
public record Assignment(NodeId id, String address, MemberRole role) {
  void write(DataOutputStream out) throws IOException {
    out.writeUTF(id.value());
    out.writeUTF(address);
    out.writeUTF(role.name());
  }

  static Assignment read(DataInputStream in) throws IOException {
    return new Assignment(new NodeId(in.readUTF()), in.readUTF(), MemberRole.valueOf(in.readUTF()));
  }
}
