package io.raftlog.admin.internal;

import io.raftlog.ClusterStatus;
import io.raftlog.MemberStatus;
import io.raftlog.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** See {@link ClusterStatus}. */
public record MembersView(List<Member> members, @Nullable Change change) {
  /** See {@link MemberStatus}. */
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

  /** See {@link ClusterStatus.Change}. */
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

  /** Whether a requested change is done. If not, ask the same node again with the ticket. */
  public record Progress(String ticket, boolean done) {}

  public static MembersView of(ClusterStatus status) {
    return new MembersView(
        status.members().stream().map(Member::of).toList(),
        status.change().map(Change::of).orElse(null));
  }
}
