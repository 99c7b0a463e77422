package io.raftlog.internal.cluster.catalog;

import io.raftlog.NodeId;
import io.raftlog.internal.format.entry.Fields;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.UUID;

/**
 * One node in the {@link Roster}.
 *
 * @param address the address that was given when the node became a member
 * @param incarnation the random id of the node's storage, as last reported by the node, or {@link
 *     #UNKNOWN}
 * @param role its role before the change that is in progress
 * @param target its role after that change; equal to {@code role} if no change is in progress
 */
public record RosterMember(
    NodeId id, String address, UUID incarnation, MemberRole role, MemberRole target) {
  public static final UUID UNKNOWN = new UUID(0, 0);

  /**
   * Whether the node has reported its incarnation, which it does when it first runs as a member.
   */
  public boolean isIdentified() {
    return !incarnation.equals(UNKNOWN);
  }

  /** Whether the node is being added, or is becoming a voter. */
  public boolean isJoining() {
    return target.compareTo(role) > 0;
  }

  /** Whether the node is being removed, or is giving up its vote. */
  public boolean isLeaving() {
    return target == MemberRole.NONE || target.compareTo(role) < 0;
  }

  RosterMember with(MemberRole newRole, MemberRole newTarget) {
    return new RosterMember(id, address, incarnation, newRole, newTarget);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(id.value());
    out.writeUTF(address);
    Fields.writeUuid(incarnation, out);
    out.writeUTF(role.name());
    out.writeUTF(target.name());
  }

  static RosterMember read(DataInputStream in) throws IOException {
    return new RosterMember(
        new NodeId(in.readUTF()),
        in.readUTF(),
        Fields.readUuid(in),
        MemberRole.valueOf(in.readUTF()),
        MemberRole.valueOf(in.readUTF()));
  }
}
