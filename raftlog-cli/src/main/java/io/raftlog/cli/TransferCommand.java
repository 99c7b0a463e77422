package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Route;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "transfer",
    description = "Transfer leadership. --node must include the current leader.")
final class TransferCommand extends Action {
  private static final int ATTEMPTS = 3;
  private static final long ELECTION_MILLIS = 500;

  @Mixin final Connection connection = new Connection();

  @Parameters(
      arity = "0..1",
      paramLabel = "LOG",
      description = "Transfer only this log. Default: all logs.")
  @Nullable String onlyLog;

  @Option(
      names = "--to",
      paramLabel = "ID",
      description = "The new leader. Default: the most up-to-date follower.")
  @Nullable String to;

  @Option(
      names = "--from",
      paramLabel = "ID",
      description = "Move only the logs that this member leads.")
  @Nullable String from;

  private final Map<String, Endpoint> endpoints = new HashMap<>();

  @Override
  Exit run(Terminal terminal) throws IOException, InterruptedException {
    if (onlyLog == null && to == null && from == null) {
      throw new Failure(Exit.USAGE, "specify a log, --to or --from");
    }
    Cluster cluster = connection.open(terminal);
    Cluster.Survey survey = cluster.survey(onlyLog);
    survey.failures().values().forEach(e -> terminal.note(Failure.describe(e)));
    survey.nodes().forEach((endpoint, node) -> endpoints.put(node.node(), endpoint));
    if (from != null && !endpoints.containsKey(from)) {
      throw new Failure(
          Exit.FAILED,
          "%s is not among the nodes that responded; pass its endpoint with --node"
              .formatted(from));
    }
    Exit exit = Exit.OK;
    for (NodeView.Log log : newest(survey)) {
      try {
        transfer(log, cluster, ATTEMPTS, terminal);
      } catch (Failure e) {
        terminal.fail(e);
        exit = e.exit;
      }
      terminal.flush();
    }
    return exit;
  }

  /**
   * Transfers the leadership of one log, and retries if an election has happened since the status
   * was read.
   */
  private void transfer(NodeView.Log log, Cluster cluster, int attempts, Terminal terminal)
      throws InterruptedException {
    try {
      String leader = move(log);
      terminal.data(new NodeView.Leader(log.log(), leader));
      terminal.text(
          log.log()
              + ": "
              + leader
              + (leader.equals(log.leader())
                  ? " stays leader"
                  : " has taken over from " + log.leader()));
    } catch (Failure e) {
      NodeView.Log now = newest(cluster.survey(log.log())).get(0);
      if (attempts == 1
          || (log.leader() != null && now.leader() != null && now.term() == log.term())) {
        throw e;
      }
      Thread.sleep(ELECTION_MILLIS);
      transfer(newest(cluster.survey(log.log())).get(0), cluster, attempts - 1, terminal);
    }
  }

  private static List<NodeView.Log> newest(Cluster.Survey survey) {
    Map<String, NodeView.Log> newest = new TreeMap<>();
    for (NodeView node : survey.nodes().values()) {
      node.logs().forEach(log -> newest.merge(log.log(), log, TransferCommand::newer));
    }
    return List.copyOf(newest.values());
  }

  private static NodeView.Log newer(NodeView.Log a, NodeView.Log b) {
    return a.leader() == null || (b.leader() != null && b.term() > a.term()) ? b : a;
  }

  private String move(NodeView.Log log) {
    String leader = log.leader();
    if (leader == null) {
      throw new Failure(Exit.UNAVAILABLE, "log %s has no leader".formatted(log.log()));
    }
    if (leader.equals(to) || (from != null && !from.equals(leader))) {
      return leader;
    }
    Endpoint endpoint = endpoints.get(leader);
    if (endpoint == null) {
      throw new Failure(
          Exit.FAILED,
          "%s leads %s; pass its endpoint with --node, or run this command on its host"
              .formatted(leader, log.log()));
    }
    return endpoint
        .call(Endpoint.Query.of(Route.TRANSFER).with("log", log.log()).with("to", to))
        .leader();
  }
}
