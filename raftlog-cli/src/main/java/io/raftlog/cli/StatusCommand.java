package io.raftlog.cli;

import io.raftlog.DeadLetter;
import io.raftlog.DiskSpace;
import io.raftlog.LogStatus;
import io.raftlog.StateStatus;
import io.raftlog.admin.internal.NodeView;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "status", description = "Show leaders, offsets, consumer lag and problems.")
final class StatusCommand extends Action {
  private static final long POLL_MILLIS = 250;
  private static final int MAX_NAMED_LOGS = 3;

  @Mixin final Connection connection = new Connection();

  @Parameters(
      arity = "0..1",
      paramLabel = "LOG",
      description = "Show only this log. Default: all logs.")
  @Nullable String onlyLog;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = "Wait up to this long for the cluster to become healthy.")
  Duration maxWait = Duration.ZERO;

  record Report(
      boolean healthy, List<String> problems, List<String> warnings, List<NodeView> nodes) {}

  private record Health(boolean healthy, List<String> problems, Map<Endpoint, NodeView> nodes) {}

  @Override
  Exit run(Terminal terminal) throws IOException, InterruptedException {
    Health health = awaitHealth(connection.open(terminal), terminal);
    GroupReport groups =
        GroupReport.fetch(
            health.nodes().entrySet().stream()
                .sorted(Comparator.comparing(node -> !node.getValue().ready()))
                .map(Map.Entry::getKey)
                .toList());
    groups.printGaps(terminal);
    List<NodeView> nodes = List.copyOf(health.nodes().values());
    Report report = new Report(health.healthy(), health.problems(), groups.warnings(nodes), nodes);
    terminal.data(report);
    printTables(report.nodes(), groups, terminal);
    printCertificates(report.nodes(), terminal);
    terminal.text("");
    report.problems().forEach(problem -> terminal.text("PROBLEM: " + problem));
    report.warnings().forEach(warning -> terminal.text("WARNING: " + warning));
    Blockages.waits(nodes).forEach(wait -> terminal.text("WAITING: " + wait));
    if (!report.healthy()) {
      return Exit.PROBLEM_FOUND;
    }
    terminal.text(
        (report.problems().isEmpty() && report.warnings().isEmpty()
                ? "Healthy"
                : "Otherwise healthy")
            + ", as seen by "
            + report.nodes().stream().map(NodeView::node).collect(Collectors.joining(", "))
            + ".");
    return Exit.OK;
  }

  private Health awaitHealth(Cluster cluster, Terminal terminal) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      boolean isLast = System.nanoTime() - startNanos >= maxWait.toNanos();
      try {
        Cluster.Survey survey = cluster.survey(onlyLog);
        List<String> problems = diagnose(survey);
        if (isLast || problems.isEmpty()) {
          List<String> all = new ArrayList<>(problems);
          survey.nodes().values().forEach(node -> findProblemsForAnUpdate(node, all));
          all.addAll(Blockages.of(survey.nodes().values()));
          if (onlyLog == null) {
            survey.nodes().values().stream()
                .flatMap(node -> Blockages.ofHolds(node).stream())
                .distinct()
                .forEach(all::add);
          }
          // With --wait, only the problems from diagnose() make the cluster unhealthy. A rolling
          // update runs this command after each node, and must not be stopped by the other
          // problems, which the update itself may fix.
          boolean healthy = (maxWait.isZero() ? all : problems).isEmpty();
          return new Health(healthy, all, survey.nodes());
        }
        terminal.progress("waiting: " + problems.get(0));
      } catch (Failure e) {
        if (isLast || e.exit != Exit.UNAVAILABLE) {
          throw e;
        }
        terminal.progress("waiting: " + e.getMessage());
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static void findProblemsForAnUpdate(NodeView node, List<String> found) {
    outdatedList(node).ifPresent(found::add);
    for (NodeView.Certificate certificate : certificates(node)) {
      if (certificate.due()) {
        found.add(
            "the certificate \"%s\" on %s %s at %s; renew it"
                .formatted(
                    certificate.subject(),
                    node.node(),
                    certificate.expired() ? "expired" : "expires",
                    Instant.ofEpochMilli(certificate.expiresMillis())));
      }
    }
    for (NodeView.Log log : node.logs()) {
      NodeView.Machine machine = log.stateMachine();
      if (machine != null && machine.snapshotFailure() != null) {
        found.add(
            "%s reports a failed snapshot: %s [%s]"
                .formatted(node.node(), machine.snapshotFailure(), log.log()));
      }
      if (machine != null && machine.difference() != null) {
        found.add(
            "%s reports that the states differ between members: %s [%s]"
                .formatted(node.node(), machine.difference(), log.log()));
      }
    }
  }

  private static Optional<String> outdatedList(NodeView node) {
    return Optional.ofNullable(node.unconfigured())
        .filter(voters -> !voters.isEmpty() && !node.removed())
        .map(
            voters ->
                "the configured members of %s lack %s; add them, or it may not find the cluster after the loss of its disk"
                    .formatted(node.node(), voters));
  }

  /** Lists the problems, each only once even if several logs have it. */
  private List<String> diagnose(Cluster.Survey survey) {
    List<String> problems = new ArrayList<>();
    survey
        .failures()
        .forEach(
            (endpoint, e) ->
                problems.add((e.exit == Exit.UNAVAILABLE ? "" : endpoint + ": ") + e.getMessage()));
    Map<String, Set<String>> logsByProblem = new LinkedHashMap<>();
    Map<String, String> formations = new HashMap<>();
    for (NodeView node : survey.nodes().values()) {
      if (node.removed()) {
        problems.add(node.node() + " was removed from the cluster; stop it");
        continue;
      }
      problems.addAll(rejectedRenewals(node));
      if (onlyLog == null
          && !node.ready()
          && node.logs().stream().allMatch(log -> isReady(node, log))) {
        problems.add(
            node.node()
                + " is not ready: it is joining, or a state machine is restoring or has stopped");
      }
      for (NodeView.Log log : node.logs()) {
        Consumer<String> found =
            problem ->
                logsByProblem.computeIfAbsent(problem, first -> new TreeSet<>()).add(log.log());
        diagnoseReplica(node.node(), log, found);
        diagnoseMachine(node, log, found);
        String formation = log.formationId();
        if (formation != null
            && !formations.computeIfAbsent(log.log(), first -> formation).equals(formation)) {
          found.accept(
              "the nodes have different logs with the same name; check that they belong to the same cluster");
        }
      }
    }
    logsByProblem.forEach(
        (problem, logs) ->
            problems.add(
                problem
                    + " "
                    + (logs.size() > MAX_NAMED_LOGS ? "[%s logs]".formatted(logs.size()) : logs)));
    return problems;
  }

  private static void diagnoseReplica(String node, NodeView.Log log, Consumer<String> found) {
    if (log.failure() != null || log.role() == LogStatus.Role.CLOSED) {
      found.accept(
          "%s has stopped: %s"
              .formatted(node, Objects.requireNonNullElse(log.failure(), "it is closed")));
    } else if (!log.formed()) {
      found.accept(
          "%s is waiting for the log to bootstrap; all members must be running for the first start"
              .formatted(node));
    } else if (log.leader() == null) {
      found.accept(node + " knows no leader; a majority must be up and connected");
    } else if (log.storageDelayMillis() >= LogStatus.MAX_STORAGE_DELAY.toMillis()) {
      found.accept("the disk of %s hangs".formatted(node));
    } else if (!log.ready()) {
      found.accept(node + (log.caughtUp() ? " does not vote yet" : " is catching up"));
    }
    DiskSpace disk = log.disk();
    if (disk != null && disk.level() != DiskSpace.Level.OK) {
      found.accept(
          "the disk of %s has only %s free".formatted(node, Values.size(disk.freeBytes())));
    }
    if (!log.fullDisks().isEmpty()) {
      found.accept(
          "appends are rejected: full disk on %s".formatted(String.join(", ", log.fullDisks())));
    }
    for (NodeView.Peer peer : log.peers()) {
      if (!peer.connected()) {
        found.accept(
            "%s cannot reach %s%s"
                .formatted(node, peer.node(), peer.problem() == null ? "" : ": " + peer.problem()));
      } else if (peer.problem() != null) {
        found.accept(peer.node() + " " + peer.problem());
      }
    }
  }

  private static void diagnoseMachine(NodeView node, NodeView.Log log, Consumer<String> found) {
    NodeView.Machine machine = log.stateMachine();
    if (machine == null) {
      return;
    }
    if (machine.failure() != null) {
      found.accept(node.node() + ": " + machine.failure());
    } else if (log.ready() && !isReady(node, log)) {
      found.accept(
          "the state machine of %s%s"
              .formatted(
                  node.node(),
                  machine.phase() == StateStatus.Phase.RESTORING
                      ? " is restoring"
                      : " is slow or hangs"));
    }
  }

  /**
   * Whether a log is ready. A state machine that is waiting for other members to be updated counts
   * as ready, as it does for its node.
   */
  private static boolean isReady(NodeView node, NodeView.Log log) {
    NodeView.Machine machine = log.stateMachine();
    return log.ready() && (machine == null || machine.ready() || node.ready());
  }

  private static void printTables(List<NodeView> nodes, GroupReport groups, Terminal terminal) {
    List<List<?>> replicas = new ArrayList<>();
    Map<String, NodeView.Log> newest = new TreeMap<>();
    for (NodeView node : nodes) {
      for (NodeView.Log log : node.logs()) {
        DiskSpace disk = log.disk();
        replicas.add(
            Arrays.asList(
                log.log(),
                node.node(),
                log.role(),
                log.term(),
                log.leader(),
                isReady(node, log),
                log.startOffset(),
                log.endOffset(),
                disk == null ? null : Values.size(disk.freeBytes()),
                log.usedFeatureLevel(),
                log.peers().stream()
                    .map(StatusCommand::describe)
                    .collect(Collectors.joining(", "))));
        newest.merge(log.log(), log, (a, b) -> a.endOffset() >= b.endOffset() ? a : b);
      }
    }
    replicas.sort(Comparator.comparing(row -> row.get(0).toString()));
    terminal.table("LOG NODE ROLE TERM LEADER READY START END FREE LEVEL PEERS", replicas);
    List<List<?>> subscriptions = new ArrayList<>();
    for (NodeView.Log log : newest.values()) {
      log.subscriptions().stream()
          .filter(s -> !DeadLetter.isReplayBookmark(s.name()))
          .forEach(
              s ->
                  subscriptions.add(
                      Arrays.asList(
                          log.log(),
                          s.name(),
                          s.position(),
                          s.lag(),
                          groups.lagTime(log.log(), s.name()))));
    }
    if (!subscriptions.isEmpty()) {
      terminal.text("");
      terminal.table("LOG SUBSCRIPTION POSITION LAG LAG-TIME", subscriptions);
    }
    ReplayCommand.printBookmarks(newest.values(), terminal);
  }

  /** Prints each node's certificate that expires first. */
  private static void printCertificates(List<NodeView> nodes, Terminal terminal) {
    List<List<?>> rows = new ArrayList<>();
    for (NodeView node : nodes) {
      if (!certificates(node).isEmpty()) {
        NodeView.Certificate first = certificates(node).get(0);
        rows.add(
            List.of(node.node(), Instant.ofEpochMilli(first.expiresMillis()), first.subject()));
      }
    }
    if (!rows.isEmpty()) {
      terminal.text("");
      terminal.table("NODE EXPIRES CERTIFICATE", rows);
    }
  }

  /**
   * Describes the rejected certificate renewals. A rolling update must wait until they are fixed,
   * because a restarted node would have only the rejected files.
   */
  private static List<String> rejectedRenewals(NodeView node) {
    return certificates(node).stream()
        .map(NodeView.Certificate::refusal)
        .filter(Objects::nonNull)
        .distinct()
        .map(
            why ->
                "%s rejected its renewed certificate; fix the files before you restart it: %s"
                    .formatted(node.node(), why))
        .toList();
  }

  private static List<NodeView.Certificate> certificates(NodeView node) {
    return Objects.requireNonNullElse(node.certificates(), List.of());
  }

  private static String describe(NodeView.Peer peer) {
    Long behind = peer.behind();
    return peer.node()
        + (peer.connected() ? " up" : " DOWN")
        + (behind == null || behind == 0 ? "" : " (%s behind)".formatted(behind));
  }
}
