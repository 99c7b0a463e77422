package io.raftlog.internal.cluster;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.BackpressureException;
import io.raftlog.LogFailedException;
import io.raftlog.LogOptions;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.internal.catalog.CatalogCommands;
import io.raftlog.internal.catalog.Decision;
import io.raftlog.internal.catalog.LogTemplate;
import io.raftlog.internal.port.ReplicaConfig;
import io.raftlog.internal.replica.Replica;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Creates and deletes logs. Any thread. */
public final class LogCalls {
  private final ClusterContext node;
  private final CatalogLog catalog;
  private final CatalogClient client;
  private final Waits waits;

  LogCalls(ClusterContext node, CatalogLog catalog, CatalogClient client, Waits waits) {
    this.node = node;
    this.catalog = catalog;
    this.client = client;
    this.waits = waits;
  }

  /** See {@link io.raftlog.RaftLogNode#createLog(String, LogOptions)}. */
  public CompletableFuture<RaftLog> create(String name, LogOptions options) {
    if (node.builderLogs().containsKey(name)) {
      return waits.call(
          () ->
              client.inTime(
                  local -> ifFormed(name), "log " + name + " of the builder is not formed"));
    }
    if (name.startsWith(ReplicaConfig.RESERVED_PREFIX)) {
      throw new IllegalArgumentException(
          "log ids that begin with \"" + ReplicaConfig.RESERVED_PREFIX + "\" are reserved");
    }
    if (node.logs().replica(name).isEmpty()
        && node.logs().replicas().anyMatch(log -> !log.status().fullDisks().isEmpty())) {
      return CompletableFuture.failedFuture(
          new BackpressureException(
              "log " + name + " was not created: disks are full. Make room on them, then retry"));
    }
    return client.call(
        () ->
            agree(name, options, 0)
                .thenCompose(this::applied)
                .thenCompose(
                    opened ->
                        client.effectInTime(
                            local -> ifFormed(name),
                            () ->
                                new AppendOutcomeUnknownException(
                                    "log "
                                        + name
                                        + " exists, but has elected no leader in time; call again"))));
  }

  private CompletableFuture<Decision> agree(String name, LogOptions options, long outdatedVersion) {
    return client
        .inTime(
            local -> catalog.voters().filter(voters -> voters.planVersion() > outdatedVersion),
            "the voters are changing or have no majority, see Members.status")
        .thenCompose(
            voters ->
                client
                    .submit(CatalogCommands.create(name, LogTemplate.of(options, voters)))
                    .thenCompose(
                        decision ->
                            decision.kind() == Decision.Kind.OUTDATED
                                ? agree(name, options, voters.planVersion())
                                : CompletableFuture.completedFuture(decision)));
  }

  private CompletableFuture<LocalState> applied(Decision decision) {
    return client.untilEffect(
        local ->
            Optional.of(local).filter(state -> state.catalog().revision() >= decision.revision()));
  }

  private Optional<RaftLog> ifFormed(String name) {
    Replica replica =
        node.logs()
            .replica(name)
            .orElseThrow(
                () ->
                    new LogFailedException(
                        RaftLogException.Fate.NOT_APPENDED,
                        "log " + name + " was deleted meanwhile",
                        null));
    return replica.members().committed() != null && replica.status().leader().isPresent()
        ? node.logs().log(name)
        : Optional.empty();
  }

  /** See {@link io.raftlog.RaftLogNode#deleteLog}. */
  public CompletableFuture<Void> delete(String name) {
    if (node.builderLogs().containsKey(name)) {
      throw new IllegalArgumentException(
          "log \""
              + name
              + "\" is named in the builder, so it cannot be deleted; trimBefore frees its space");
    }
    return client.call(
        () ->
            client
                .submit(CatalogCommands.delete(name))
                .thenCompose(this::applied)
                .thenAccept(local -> {}));
  }
}
