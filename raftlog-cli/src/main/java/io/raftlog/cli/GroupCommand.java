package io.raftlog.cli;

import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.Words;
import java.io.IOException;
import picocli.CommandLine.Parameters;

/** A subcommand that changes one subscription, also known as a consumer group. */
abstract class GroupCommand extends Subcommand {
  @Parameters(index = "0", paramLabel = "LOG", description = "The name of the log.")
  String log = "";

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "The name of the subscription (consumer group).")
  String name = "";

  final String subject() {
    return Words.subscription(log, name);
  }

  /** Returns the subscription's status, or fails if the log has no subscription of this name. */
  final SubscriptionStatus subscription(NodeView.Log view) {
    return view.subscriptions().stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElseThrow(() -> ProblemException.ofUnknownGroup(log, name));
  }

  /** Pauses or resumes the group, according to the name of this subcommand. */
  final void changePause(Terminal terminal) throws IOException {
    Cluster cluster = connection.open(terminal);
    // Look up the subscription first, to reject a mistyped name.
    var unused = subscription(Place.current(cluster, log));
    post(cluster, query(Route.PAUSE_OR_RESUME), terminal);
  }

  final Endpoint.Query<NodeView.Done> query() {
    return query(Route.CHANGE_SUBSCRIPTION);
  }

  private Endpoint.Query<NodeView.Done> query(Route<NodeView.Done> route) {
    return Endpoint.Query.of(route)
        .with("action", commandName())
        .with("log", log)
        .with("name", name);
  }
}
