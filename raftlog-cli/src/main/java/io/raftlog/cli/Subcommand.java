package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.NodeView;
import java.util.Objects;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A subcommand that calls a running cluster, such as {@code logs create}. */
abstract class Subcommand extends Action {
  @Mixin final Connection connection = new Connection();

  /**
   * Confirms a destructive change. Every subcommand accepts this option, so that scripts can always
   * pass it.
   */
  @Option(names = "--yes", description = "Confirm a change that deletes, skips or repeats data.")
  boolean yes;

  /** The name of this subcommand, which is also the {@code action} of its request. */
  final String commandName() {
    return Objects.requireNonNull(spec).name();
  }

  /** Sends a change to the first available node, and prints the result for {@code --json}. */
  static NodeView.Done post(
      Cluster cluster, Endpoint.Query<NodeView.Done> query, Terminal terminal) {
    NodeView.Done done = cluster.once(node -> node.call(query));
    terminal.data(done);
    return done;
  }
}
