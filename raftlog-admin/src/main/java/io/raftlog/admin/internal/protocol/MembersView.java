package io.raftlog.admin.internal.protocol;

import io.raftlog.ClusterStatus;
import io.raftlog.MemberStatus;
import io.raftlog.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON form of a {@link ClusterStatus}. */
public record MembersView(List<Member> members, @Nullable Change change) {
  /** The JSON form of a {@link MemberStatus}. */
  public record Member(
      String node,
      String address,
      boolean voting,
      boolean connected,
      @Nullable String problem,
      @Nullable Long behind,
      int leads) {
    static Member of(MemberStatus member) {
      return new Member(
          member.node().value(),
          member.address(),
          member.voting(),
          member.connected(),
          member.problem().orElse(null),
          member.behind().isPresent() ? member.behind().getAsLong() : null,
          member.leads());
    }
  }

  /** The JSON form of a {@link ClusterStatus.Change}. */
  public record Change(
      ClusterStatus.Phase phase,
      List<String> joining,
      List<String> leaving,
      @Nullable String waitingFor) {
    static Change of(ClusterStatus.Change change) {
      return new Change(
          change.phase(),
          change.joining().stream().map(NodeId::value).toList(),
          change.leaving().stream().map(NodeId::value).toList(),
          change.waitingFor().orElse(null));
    }
  }

  /**
   * Whether a requested membership change is done. If it is not, the caller polls the same node
   * with the ticket, which identifies the change.
   */
  public record Progress(String ticket, boolean done) {}

  public static MembersView of(ClusterStatus status) {
    return new MembersView(
        status.members().stream().map(Member::of).toList(),
        status.change().map(Change::of).orElse(null));
  }
}
