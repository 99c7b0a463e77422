package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.ClientsView;
import io.raftlog.admin.internal.protocol.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "clients", description = "List the connected clients and the use of their quotas.")
final class ClientsCommand extends Action {
  @Mixin final Connection connection = new Connection();

  @Override
  Exit run(Terminal terminal) throws IOException {
    List<ClientsView> views = query(terminal);
    views.forEach(terminal::data);
    terminal.table(
        "NODE CLIENTS",
        views.stream().map(view -> List.of(view.node(), view.clients().size())).toList());
    printClients(views, terminal);
    printQuotas(highestUse(views), terminal);
    return Exit.OK;
  }

  /** Queries every node, because a node knows only its own clients. */
  private List<ClientsView> query(Terminal terminal) throws IOException {
    Cluster.Survey survey = connection.open(terminal).survey(null);
    List<ClientsView> views = new ArrayList<>();
    List<Failure> failures = new ArrayList<>(survey.failures().values());
    for (Endpoint node : survey.nodes().keySet()) {
      try {
        views.add(node.call(Endpoint.Query.of(Route.CLIENTS)));
      } catch (Failure e) {
        failures.add(e);
      }
    }
    if (views.isEmpty()) {
      throw failures.get(failures.size() - 1);
    }
    failures.forEach(e -> terminal.note("the clients of one node are missing: " + e.getMessage()));
    return views;
  }

  private static void printClients(List<ClientsView> views, Terminal terminal) {
    List<List<String>> rows = new ArrayList<>();
    for (ClientsView view : views) {
      for (ClientsView.Client client : view.clients()) {
        rows.add(
            List.of(
                client.id(),
                client.principal(),
                view.node(),
                client.address(),
                Values.age(client.connectedMillis()),
                client.logs().isEmpty() ? "-" : String.join(",", client.logs())));
      }
    }
    if (!rows.isEmpty()) {
      terminal.text("");
      terminal.table("CLIENT PRINCIPAL NODE ADDRESS CONNECTED LOGS", rows);
    }
  }

  /**
   * Returns one report for each quota. If several nodes report the same quota, keeps the report
   * that is closest to its limit.
   */
  private static Collection<ClientsView.Quota> highestUse(List<ClientsView> views) {
    Map<ClientsView.Quota, ClientsView.Quota> highest =
        new TreeMap<>(
            Comparator.comparing(ClientsView.Quota::log)
                .thenComparing(ClientsCommand::principal)
                .thenComparing(ClientsView.Quota::quota));
    BinaryOperator<ClientsView.Quota> fuller =
        BinaryOperator.maxBy(Comparator.comparingLong(ClientsCommand::percent));
    views.forEach(view -> view.quotas().forEach(quota -> highest.merge(quota, quota, fuller)));
    return highest.values();
  }

  private static void printQuotas(Collection<ClientsView.Quota> quotas, Terminal terminal) {
    if (quotas.isEmpty()) {
      return;
    }
    terminal.text("");
    terminal.table(
        "LOG PRINCIPAL QUOTA USED LIMIT",
        quotas.stream()
            .map(
                each ->
                    List.of(each.log(), principal(each), each.quota(), each.used(), each.limit()))
            .toList());
    for (ClientsView.Quota each : quotas) {
      if (each.nearLimit()) {
        String owner = each.principal() == null ? "all clients" : "principal " + each.principal();
        terminal.text(
            "Warning: the %s quota of %s on log %s is %s%% used; raise the quota or reduce its use"
                .formatted(each.quota(), owner, each.log(), percent(each)));
      }
    }
  }

  private static String principal(ClientsView.Quota quota) {
    return Objects.requireNonNullElse(quota.principal(), "*");
  }

  private static long percent(ClientsView.Quota quota) {
    return 100 * quota.used() / Math.max(1, quota.limit());
  }
}
