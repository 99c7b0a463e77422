package io.raftlog.spring.actuate;

import io.raftlog.GroupStatus;
import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.PeerStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.StateStatus;
import io.raftlog.internal.shared.BackupStatus;
import io.raftlog.internal.shared.FolderLocations;
import io.raftlog.internal.shared.LogReport;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.NodeReport;
import io.raftlog.internal.shared.ReplicaReport;
import io.raftlog.spi.LogObserver;
import io.raftlog.spring.RaftLogListeners;
import io.raftlog.spring.internal.InstanceHealth;
import io.raftlog.spring.internal.OutboxReports;
import io.raftlog.table.Election;
import io.raftlog.table.Table;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Describes a node or client for the health indicator and the actuator endpoint. A report consists
 * of maps, lists, strings and numbers, which every JSON library writes in the same way.
 * Thread-safe. Building a report blocks only to query the backlog of an outbox, and to read the age
 * of a waiting record.
 */
final class ActuatorReport {
  private final RaftLogs node;
  private final InstanceHealth health;
  private final RaftLogListeners listeners;
  private final @Nullable OutboxReports outbox;
  private final List<Table> tables;

  /**
   * The logs that a client's application has opened. A report must not open another log, because
   * every open log affects the client's readiness.
   */
  private final Map<String, RaftLog> openedLogs = new ConcurrentHashMap<>();

  ActuatorReport(
      RaftLogs node,
      InstanceHealth health,
      RaftLogListeners listeners,
      @Nullable OutboxReports outbox,
      List<Table> tables) {
    this.node = node;
    this.health = health;
    this.listeners = listeners;
    this.outbox = outbox;
    this.tables = tables;
    if (!(node instanceof RaftLogNode)) {
      // The observer need not be removed, because closing the client removes it.
      var unused = node.observe((log, usage) -> opened(log));
    }
  }

  private LogObserver opened(RaftLog log) {
    openedLogs.put(log.id(), log);
    return new LogObserver() {
      @Override
      public void closed() {
        openedLogs.remove(log.id(), log);
      }
    };
  }

  /** Derives the health status from the details, so that both describe the same moment. */
  <H> H health(BiFunction<String, Map<String, Object>, H> builder) {
    Map<String, Object> details =
        describe(log -> summaryOf(log.status(), ReplicaReport.of(node, log.id())));
    if (Objects.equals(details.get("alive"), false)) {
      return builder.apply("DOWN", details);
    }
    return builder.apply(
        Objects.equals(details.get("ready"), true) ? "UP" : "OUT_OF_SERVICE", details);
  }

  Map<String, Object> details() {
    return describe(this::detailsOf);
  }

  private Map<String, Object> describe(Function<RaftLog, Map<String, Object>> describer) {
    Map<String, Object> logs = new TreeMap<>();
    Set<String> ids = new HashSet<>(isMember() ? node.logs() : openedLogs.keySet());
    health.neededLogs().forEach(log -> ids.add(log.id()));
    ids.forEach(id -> findLog(id).ifPresent(log -> logs.put(id, describer.apply(log))));
    Optional<String> problem = health.problem();
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("node", node.id().value());
    report.put("alive", health.isAlive());
    report.put("ready", problem.isEmpty());
    problem.ifPresent(text -> report.put("problem", text));
    if (node instanceof RaftLogNode member) {
      NodeReport state = NodeInternals.of(member).report();
      state.backup().ifPresent(backup -> report.put("backup", describeBackup(backup)));
      state.certificates().stream()
          .flatMap(certificate -> certificate.refusal().stream())
          .findFirst()
          .ifPresent(refusal -> report.put("certificateRefusal", refusal));
    } else if (node instanceof RaftLogClient client) {
      client.member().ifPresent(member -> report.put("servedBy", member.value()));
    }
    report.put("logs", logs);
    report.put("listeners", listeners.statuses());
    report.put("pausedListeners", listeners.paused());
    report.put("skippedRecords", listeners.skipped());
    if (outbox != null) {
      describeOutbox(outbox, report);
    }
    if (!tables.isEmpty()) {
      report.put(
          "elections",
          tables.stream()
              .flatMap(
                  table -> table.elections().stream().map(each -> describeElection(table, each)))
              .toList());
    }
    return report;
  }

  private static Map<String, Object> describeBackup(BackupStatus backup) {
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("folder", FolderLocations.format(backup.folder()));
    report.put("healthy", backup.isHealthy());
    backup.newestPoint().ifPresent(time -> report.put("newestPointMillis", time.toEpochMilli()));
    report.put("ageMillis", backup.age().toMillis());
    backup.failure().ifPresent(failure -> report.put("failure", failure));
    return report;
  }

  private static Map<String, Object> describeElection(Table table, Election election) {
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("log", table.logId());
    report.put("name", election.name());
    report.put("leading", election.isLeader());
    election.leader().ifPresent(leader -> report.put("leader", leader));
    election.problem().ifPresent(problem -> report.put("problem", problem));
    return report;
  }

  private static void describeOutbox(OutboxReports outbox, Map<String, Object> report) {
    Map<String, Object> logs = new TreeMap<>();
    outbox.logs().forEach(log -> logs.put(log, outbox.report(log)));
    if (!logs.isEmpty()) {
      report.put("outbox", logs);
    }
    String problem = outbox.problem();
    if (!problem.isEmpty()) {
      report.put("outboxProblem", problem);
    }
  }

  private boolean isMember() {
    return node instanceof RaftLogNode;
  }

  /**
   * Finds a log. On a client, considers only the logs that are already open, because opening
   * another log would affect readiness. Empty if the log has just been deleted.
   */
  Optional<RaftLog> findLog(String id) {
    if (isMember()) {
      return node.findLog(id);
    }
    return health.neededLogs().stream()
        .filter(log -> log.id().equals(id))
        .findFirst()
        .or(() -> Optional.ofNullable(openedLogs.get(id)));
  }

  private Map<String, Object> summaryOf(LogStatus status, ReplicaReport replica) {
    Optional<StateStatus> stateMachine = replica.stateMachine();
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("role", isMember() ? status.role() : "CLIENT");
    status.leader().ifPresent(leader -> report.put("leader", leader.value()));
    report.put("formed", status.formed());
    report.put("ready", status.isReady() && stateMachine.map(StateStatus::isReady).orElse(true));
    if (isMember()) {
      report.put(
          "unreachable",
          status.peers().stream()
              .filter(peer -> !peer.connected())
              .map(peer -> peer.node().value())
              .toList());
    }
    status.failure().ifPresent(failure -> report.put("failure", failure));
    stateMachine.ifPresent(state -> report.put("stateMachine", describeStateMachine(state)));
    return report;
  }

  private static Map<String, Object> describeStateMachine(StateStatus state) {
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("phase", state.phase());
    report.put("nextOffset", state.nextOffset());
    report.put("lag", state.lag());
    report.put("delayMillis", state.delay().toMillis());
    state.failure().ifPresent(failure -> report.put("failure", failure));
    state.snapshotFailure().ifPresent(failure -> report.put("snapshotFailure", failure));
    state.difference().ifPresent(difference -> report.put("difference", difference));
    return report;
  }

  Map<String, Object> detailsOf(RaftLog log) {
    LogReport state = LogReport.of(node, log);
    LogStatus status = state.status();
    Map<String, Object> report = summaryOf(status, state.replica());
    report.put("term", status.term());
    report.put("startOffset", status.startOffset());
    report.put("endOffset", status.endOffset());
    report.put("fullDisks", status.fullDisks().stream().map(NodeId::value).toList());
    if (isMember()) {
      report.put("voting", status.voting());
      report.put("caughtUp", status.caughtUp());
      report.put("storageDelayMillis", status.storageDelay().toMillis());
      status.disk().ifPresent(disk -> report.put("disk", disk));
      report.put("peers", status.peers().stream().map(ActuatorReport::describePeer).toList());
    }
    report.put("subscriptions", state.subscriptions());
    report.put(
        "pausedSubscriptions",
        state.groups().stream().filter(GroupStatus::isPaused).map(GroupStatus::name).toList());
    Map<String, Object> waiting = new TreeMap<>();
    for (GroupStatus group : state.groups()) {
      group.waitingKeys().ifPresent(keys -> waiting.put(group.name(), describeKeys(log, keys)));
    }
    if (!waiting.isEmpty()) {
      report.put("waitingKeys", waiting);
    }
    return report;
  }

  private static Map<String, Object> describeKeys(RaftLog log, GroupStatus.WaitingKeys keys) {
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("count", keys.count());
    report.put("oldestOffset", keys.oldestOffset());
    ageMillis(log, keys.oldestOffset()).ifPresent(age -> report.put("oldestMillis", age));
    keys.nextAttempt().ifPresent(time -> report.put("nextAttemptMillis", time.toEpochMilli()));
    report.put("aheadLag", keys.aheadLag());
    return report;
  }

  /** Returns a record's age, or empty if the record cannot be read within a second. */
  private static Optional<Long> ageMillis(RaftLog log, long offset) {
    try {
      return ModuleWaits.get(log.read(offset, 1), 1, TimeUnit.SECONDS).records().stream()
          .findFirst()
          .map(record -> Math.max(0, System.currentTimeMillis() - record.timestamp()));
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private static Map<String, Object> describePeer(PeerStatus peer) {
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("node", peer.node().value());
    report.put("connected", peer.connected());
    peer.problem().ifPresent(problem -> report.put("problem", problem));
    peer.behind().ifPresent(behind -> report.put("behind", behind));
    return report;
  }
}
