package io.raftlog.admin.internal.protocol;

import io.raftlog.RaftLogNode;
import io.raftlog.internal.shared.ClientStatus;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.QuotaStatus;
import io.raftlog.internal.shared.ReplicaReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The clients of one node, and the use of their quotas. */
public record ClientsView(String node, List<Client> clients, List<Quota> quotas) {
  /** The JSON form of a {@link ClientStatus}. */
  public record Client(
      String id, String principal, String address, long connectedMillis, List<String> logs) {
    static Client of(ClientStatus client) {
      return new Client(
          client.id().value(),
          client.principal(),
          client.address(),
          client.connectedFor().toMillis(),
          client.logs());
    }
  }

  /**
   * The JSON form of a {@link QuotaStatus}. The principal is null for a quota that all clients
   * share.
   */
  public record Quota(
      String log,
      @Nullable String principal,
      String quota,
      long used,
      long limit,
      boolean nearLimit) {
    static Quota of(String log, QuotaStatus quota) {
      return new Quota(
          log,
          quota.principal().orElse(null),
          quota.name(),
          quota.used(),
          quota.limit(),
          quota.isNearLimit());
    }
  }

  public static ClientsView of(RaftLogNode node) {
    return new ClientsView(
        node.id().value(),
        NodeInternals.of(node).clients().stream().map(Client::of).toList(),
        node.logs().stream()
            .flatMap(
                log ->
                    ReplicaReport.of(node, log).quotas().stream()
                        .map(quota -> Quota.of(log, quota)))
            .toList());
  }
}
