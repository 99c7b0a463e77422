package io.raftlog.internal.node;

import io.raftlog.internal.backup.ExportWaits;
import io.raftlog.internal.backup.FolderMemory;
import io.raftlog.internal.backup.LogCut;
import io.raftlog.internal.backup.RunningBackup;
import io.raftlog.internal.cluster.catalog.Catalog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives backups and exports access to a node's logs. Thread-safe. */
record NodeBackups(
    NodeConfig config, Node node, LocalLogs logs, NodeRuntime runtime, FolderMemory folders)
    implements RunningBackup.Member {
  @Override
  public String id() {
    return config.id().value();
  }

  @Override
  public String clusterId() {
    return config.clusterId();
  }

  @Override
  public boolean isReady() {
    return node.isReady();
  }

  @Override
  public boolean hasData() {
    return node.cluster().hasData();
  }

  @Override
  public String firstVoter() {
    return node.cluster().firstVoter().value();
  }

  @Override
  public long nowNanos() {
    return runtime.timer().nowNanos();
  }

  @Override
  public long nowMillis() {
    return runtime.wallClock().getAsLong();
  }

  @Override
  public String catalogFormation() {
    return Optional.ofNullable(logs.byLogId(Catalog.LOG_ID))
        .flatMap(log -> log.replica.status().formationId())
        .map(String::valueOf)
        .orElse("");
  }

  @Override
  public void catchUp() throws IOException {
    new ExportWaits("catalog", runtime.timer(), () -> !node.isClosed())
        .await(node.cluster().logs().catchUp());
  }

  @Override
  public List<RunningBackup.Source> running() {
    return logs.all().stream()
        .filter(log -> log.replica.config().isApplicationLog())
        .filter(log -> !logs.isUndeclared(log) || log.replica.status().formed())
        .map(this::source)
        .toList();
  }

  RunningBackup.Source source(LocalLog log) {
    String id = log.api.id();
    return new RunningBackup.Source(
        log.api,
        log.options,
        !id.equals(log.replica.config().storageId()),
        log.replica.trims().holds(),
        new ExportWaits(
            id,
            runtime.timer(),
            () -> !node.isClosed() && log.replica.status().failure().isEmpty()),
        () -> !log.equals(logs.byLogId(id)));
  }

  @Override
  public List<String> stored() {
    return node.unconfiguredLogs().stream().filter(name -> !logs.isOpen(name)).toList();
  }

  @Override
  public @Nullable LogCut cutStored(String name) {
    return logs.withStopped(name, storage -> LogCut.ofStored(name, storage));
  }
}
