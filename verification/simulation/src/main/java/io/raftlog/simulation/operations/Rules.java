package io.raftlog.simulation.operations;

import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.ReadOptions;
import io.raftlog.internal.cluster.ClusterAgent;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.checkers.HistoryCheckers;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.invariants.NoFalseAccusation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Checks what must hold at any time, and what must hold when the cluster has settled. */
final class Rules {
  private static final ReadOptions READ =
      ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE);

  private final World world;
  private final Site site;
  private final Application application;
  private final Map<String, UUID> formationByStorageId = new HashMap<>();

  /** The records that {@link #trim} has deleted from each log, by the log's name. */
  private final Map<String, List<RecordKey>> trimmed = new HashMap<>();

  Rules(World world, Site site, Application application) {
    this.world = world;
    this.site = site;
    this.application = application;
  }

  void checkNow() {
    for (Server server : site.servers) {
      server.process().ifPresent(process -> check(server, process));
    }
  }

  private void check(Server server, NodeProcess process) {
    Violation.unless(
        process.isRemoved()
            ? !server.isMember()
            : process.agent().map(ClusterAgent::isAlive).orElse(true),
        "NodesKeepRunning",
        () -> "has stopped: " + server);
    for (Replica replica : process.logs.withUndeclared().toList()) {
      LogStatus status = replica.status();
      Violation.unless(
          status.role() != LogStatus.Role.FAILED,
          "NodesKeepRunning",
          () -> "has failed: " + server);
      NoFalseAccusation.checkOneHistory(server.id, status);
      if (replica.members().committed() != null && status.formationId().isPresent()) {
        String storageId = replica.config().storageId();
        UUID formation = status.formationId().get();
        Violation.unless(
            formationByStorageId.computeIfAbsent(storageId, id -> formation).equals(formation),
            "BootstrappedOnce",
            () -> server.id + " has bootstrapped " + storageId + " a second time" + site);
      }
    }
  }

  /** Waits until all members serve these logs and no others. */
  void awaitSettled(Script script, Set<String> names) {
    script.await(
        "EveryLogGetsALeader",
        () -> "the logs " + names,
        () -> site.members().stream().allMatch(member -> serves(member, names)));
    script.await("EveryCallCompletes", () -> "the appends", application::haveAppendsEnded);
  }

  /** Checks the records of these logs on all members. */
  void checkSettled(Script script, Set<String> names) {
    for (String name : names) {
      List<RecordKey> records = List.of();
      for (Server member : site.members()) {
        script.insist(
            "append to " + name,
            () -> List.of(member),
            agent -> application.append(member.process().orElseThrow(), log(member, name)));
      }
      for (Server member : site.members()) {
        List<RecordKey> own = readAll(script, member, name);
        // An append with an unknown outcome may commit between two reads.
        Violation.unless(
            own.stream().limit(records.size()).toList().equals(records),
            "MembersAgree",
            () -> member.id + " has other records in " + name);
        records = own;
        checkLog(member, name, own);
      }
    }
    script.await(
        "RemovedNodesLearnIt",
        () -> "the removed nodes",
        () -> site.with(Server.Role.REMOVED).stream().noneMatch(this::believesItIsAMember));
  }

  private boolean serves(Server member, Set<String> names) {
    if (!member.isReady()) {
      return false;
    }
    List<NodeId> voters = site.with(Server.Role.VOTER).stream().map(voter -> voter.id).toList();
    List<Replica> logs =
        member
            .process()
            .orElseThrow()
            .logs
            .replicas()
            .filter(log -> log.config().isApplicationLog())
            .toList();
    return logs.stream().map(log -> log.config().logId()).toList().equals(List.copyOf(names))
        && logs.stream()
            .map(log -> log.members().committed())
            .allMatch(committed -> committed != null && committed.voterIds().equals(voters));
  }

  private static Replica log(Server member, String name) {
    return member.process().orElseThrow().logs.replica(name).orElseThrow();
  }

  /** Trims a random part of a log, and remembers those records for {@link #checkSettled}. */
  void trim(Script script, Server member, String name) {
    List<RecordKey> records = readAll(script, member, name);
    int offset =
        (int) script.random.between(trimmed.getOrDefault(name, List.of()).size(), records.size());
    script.note("trim", name + " before " + offset);
    trimmed.put(name, List.copyOf(records.subList(0, offset)));
    script.insist(
        "trim " + name,
        () -> List.of(member),
        agent -> member.process().orElseThrow().log(name).trimBefore(offset));
  }

  private List<RecordKey> readAll(Script script, Server member, String name) {
    List<RecordKey> records = new ArrayList<>(trimmed.getOrDefault(name, List.of()));
    for (int before = -1; records.size() > before; ) {
      before = records.size();
      script.insist(
          "read " + name,
          () -> List.of(member),
          agent ->
              Futures.unwrapped(
                  log(member, name)
                      .reader()
                      .read(records.size(), READ, member.process().orElseThrow().nowNanos())
                      .thenAccept(
                          found -> found.records().forEach(one -> records.add(keyOf(one))))));
    }
    world.counters.add("client.reads.records", records.size());
    return records;
  }

  private static RecordKey keyOf(LogRecord record) {
    return new RecordKey(record.producerId(), record.sequence(), 0);
  }

  private void checkLog(Server member, String name, List<RecordKey> records) {
    Replica log = log(member, name);
    String storageId = application.created.getOrDefault(name, name);
    Violation.unless(
        log.config().storageId().equals(storageId),
        "CreatedLogsStay",
        () -> member.id + " lacks " + storageId + site);
    HistoryCheckers.ALL.forEach(checker -> checker.check(application.history(log), records));
  }

  /**
   * Whether a removed node is still unaware of its removal, although it contacts a current member.
   * A node that contacts no member cannot find out.
   */
  private boolean believesItIsAMember(Server removed) {
    return removed
        .process()
        .filter(process -> !process.isRemoved())
        .filter(
            process ->
                site.members().stream()
                    .anyMatch(member -> process.transport.connections().containsKey(member.id)))
        .isPresent();
  }
}
