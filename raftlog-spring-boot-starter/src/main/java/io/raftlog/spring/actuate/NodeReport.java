package io.raftlog.spring.actuate;

import io.raftlog.LogStatus;
import io.raftlog.NodeId;
import io.raftlog.PeerStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogNode;
import io.raftlog.RaftLogs;
import io.raftlog.StateStatus;
import io.raftlog.spring.RaftLogListeners;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Describes a node or client with maps, lists, strings and numbers, which every JSON library writes
 * alike. Never blocks.
 */
record NodeReport(RaftLogs node, RaftLogListeners listeners) {
  String healthStatus() {
    if (!node.isAlive()) {
      return "DOWN";
    }
    return node.isReady() ? "UP" : "OUT_OF_SERVICE";
  }

  Map<String, Object> summary() {
    return describe(log -> summaryOf(log.id(), log.status()));
  }

  Map<String, Object> details() {
    return describe(this::detailsOf);
  }

  private Map<String, Object> describe(Function<RaftLog, Map<String, Object>> describer) {
    Map<String, Object> logs = new TreeMap<>();
    node.logs().forEach(id -> findLog(id).ifPresent(log -> logs.put(id, describer.apply(log))));
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("node", node.id().value());
    report.put("alive", node.isAlive());
    report.put("ready", node.isReady());
    if (node instanceof RaftLogNode member) {
      member.certificates().stream()
          .flatMap(certificate -> certificate.refusal().stream())
          .findFirst()
          .ifPresent(refusal -> report.put("certificateRefusal", refusal));
    } else if (node instanceof RaftLogClient client) {
      client.member().ifPresent(member -> report.put("servedBy", member.value()));
      client.problem().ifPresent(problem -> report.put("problem", problem));
    }
    report.put("logs", logs);
    report.put("listeners", listeners.statuses());
    return report;
  }

  private boolean isMember() {
    return node instanceof RaftLogNode;
  }

  /** A log may be deleted at any time. */
  Optional<RaftLog> findLog(String id) {
    return node.findLog(id);
  }

  private Map<String, Object> summaryOf(String logId, LogStatus status) {
    Optional<StateStatus> machine =
        node instanceof RaftLogNode member ? member.stateStatus(logId) : Optional.empty();
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("role", isMember() ? status.role() : "CLIENT");
    status.leader().ifPresent(leader -> report.put("leader", leader.value()));
    report.put("formed", status.formed());
    report.put("ready", status.isReady() && machine.map(StateStatus::isReady).orElse(true));
    if (isMember()) {
      report.put(
          "unreachable",
          status.peers().stream()
              .filter(peer -> !peer.connected())
              .map(peer -> peer.node().value())
              .toList());
    }
    status.failure().ifPresent(failure -> report.put("failure", failure));
    machine.ifPresent(state -> report.put("stateMachine", describeMachine(state)));
    return report;
  }

  private static Map<String, Object> describeMachine(StateStatus state) {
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
    LogStatus status = log.status();
    Map<String, Object> report = summaryOf(log.id(), status);
    report.put("term", status.term());
    report.put("startOffset", status.startOffset());
    report.put("endOffset", status.endOffset());
    report.put("fullDisks", status.fullDisks().stream().map(NodeId::value).toList());
    if (isMember()) {
      report.put("voting", status.voting());
      report.put("caughtUp", status.caughtUp());
      report.put("storageDelayMillis", status.storageDelay().toMillis());
      status.disk().ifPresent(disk -> report.put("disk", disk));
      report.put("peers", status.peers().stream().map(NodeReport::describePeer).toList());
    }
    report.put("subscriptions", log.subscriptions());
    return report;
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
