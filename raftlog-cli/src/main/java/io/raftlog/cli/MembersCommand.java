package io.raftlog.cli;

import io.raftlog.ClusterStatus;
import io.raftlog.admin.internal.protocol.MembersView;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "members",
    description = {
      "List, add, remove or replace members.",
      "A membership change continues if you interrupt this command; `members cancel` stops it."
    },
    subcommands = {
      MembersCommand.Show.class,
      MembersCommand.Add.class,
      MembersCommand.AddLearner.class,
      MembersCommand.Remove.class,
      MembersCommand.Replace.class,
      MembersCommand.Cancel.class
    })
final class MembersCommand {
  private static final Endpoint.Query<MembersView.Progress> CHANGE =
      Endpoint.Query.of(Route.CHANGE_MEMBERS);

  private MembersCommand() {}

  @Command(name = "list", description = "List the members and any change in progress (default).")
  static final class Show extends Subcommand {
    /**
     * An option that has no effect here. It is accepted so that scripts can pass it to every
     * subcommand.
     */
    @Option(names = "--wait", hidden = true)
    @Nullable Duration maxWait;

    @Override
    Exit run(Terminal terminal) throws IOException {
      Cluster cluster = connection.open(terminal);
      MembersView view =
          explained(cluster.any(node -> node.call(Endpoint.Query.of(Route.MEMBERS))), cluster);
      terminal.data(view);
      terminal.table(
          "NODE ADDRESS VOTES CONNECTED BEHIND LEADS PROBLEM",
          view.members().stream()
              .map(
                  m ->
                      Arrays.asList(
                          m.node(),
                          m.address(),
                          m.voting(),
                          m.connected(),
                          m.behind(),
                          m.leads(),
                          m.problem()))
              .toList());
      MembersView.Change change = view.change();
      if (change != null) {
        terminal.text("Change in progress: %s".formatted(MemberChangeWait.describe(change)));
      }
      return Exit.OK;
    }
  }

  @Command(name = "add", description = "Add a voting member, or promote a learner.")
  static class Add extends Change {
    @Parameters(index = "0", paramLabel = "ID", description = "The node id.")
    String id = "";

    @Parameters(
        index = "1",
        paramLabel = "ADDRESS",
        description = "The HOST:PORT on which the other members reach the node.")
    String address = "";

    @Override
    Endpoint.Query<MembersView.Progress> request(Cluster cluster, Terminal terminal) {
      return CHANGE.with("id", id).with("address", address);
    }

    @Override
    boolean isReflectedIn(List<MembersView.Member> members) {
      return members.stream().anyMatch(m -> m.node().equals(id) && m.voting());
    }
  }

  @Command(
      name = "add-learner",
      description = "Add a member that does not vote, or demote a voter.")
  static final class AddLearner extends Add {
    @Override
    boolean isReflectedIn(List<MembersView.Member> members) {
      return members.stream().anyMatch(m -> m.node().equals(id) && !m.voting());
    }
  }

  @Command(name = "remove", description = "Remove a member. Requires --yes.")
  static final class Remove extends Change {
    @Parameters(index = "0", paramLabel = "ID", description = "The node id.")
    String id = "";

    @Override
    Endpoint.Query<MembersView.Progress> request(Cluster cluster, Terminal terminal) {
      String effect =
          "this removes %s, which can rejoin only with an empty directory".formatted(id);
      announce(yes, cluster, yes ? effect : effect + majorityWarning(cluster), terminal);
      return CHANGE.with("id", id);
    }

    @Override
    boolean isReflectedIn(List<MembersView.Member> members) {
      return members.stream().noneMatch(m -> m.node().equals(id));
    }

    /** Returns a warning if the removal would wait for a majority. Fails if it leaves no voter. */
    private String majorityWarning(Cluster cluster) {
      List<MembersView.Member> voters =
          othersAfterRemoval(cluster, id).stream().filter(MembersView.Member::voting).toList();
      if (voters.isEmpty()) {
        throw new Failure(Exit.FAILED, "the cluster would have no voter; add another node first");
      }
      List<String> unreachable =
          voters.stream()
              .filter(voter -> !voter.connected())
              .map(MembersView.Member::node)
              .toList();
      return 2 * unreachable.size() < voters.size()
          ? ""
          : ". The removal will wait until a majority of the remaining voters is up; first start or remove the unreachable members "
              + unreachable;
    }
  }

  @Command(
      name = "replace",
      description = "Replace a member (requires --yes), or change its address.")
  static final class Replace extends Change {
    @Parameters(index = "0", paramLabel = "OLD-ID", description = "The member to replace.")
    String oldId = "";

    @Parameters(
        index = "1",
        paramLabel = "NEW-ID",
        description = "The new member, or OLD-ID to change only the address.")
    String newId = "";

    @Parameters(
        index = "2",
        paramLabel = "ADDRESS",
        description = "The HOST:PORT on which the other members reach the node.")
    String address = "";

    @Override
    Endpoint.Query<MembersView.Progress> request(Cluster cluster, Terminal terminal) {
      if (!oldId.equals(newId)) {
        if (!yes) {
          othersAfterRemoval(cluster, oldId).forEach(this::checkAddress);
        }
        announce(yes, cluster, "this removes " + oldId, terminal);
      }
      return CHANGE.with("old", oldId).with("id", newId).with("address", address);
    }

    @Override
    boolean isReflectedIn(List<MembersView.Member> members) {
      return members.stream().anyMatch(m -> m.node().equals(newId) && m.address().equals(address))
          && (oldId.equals(newId) || members.stream().noneMatch(m -> m.node().equals(oldId)));
    }

    private void checkAddress(MembersView.Member other) {
      if (other.node().equals(newId) != other.address().equals(address)) {
        throw new Failure(
            Exit.FAILED,
            "node %s is already a member at %s; use another id and address"
                .formatted(other.node(), other.address()));
      }
    }
  }

  @Command(name = "cancel", description = "Cancel the membership change in progress.")
  static final class Cancel extends Change {
    @Override
    Endpoint.Query<MembersView.Progress> request(Cluster cluster, Terminal terminal) {
      return CHANGE;
    }

    @Override
    boolean isReflectedIn(List<MembersView.Member> members) {
      return true;
    }
  }

  /** A subcommand that starts a membership change and waits for it. */
  abstract static class Change extends Subcommand {
    @Option(
        names = "--wait",
        paramLabel = "TIME",
        description = "Stop waiting for a change after this long. Default: no limit.")
    @Nullable Duration maxWait;

    abstract Endpoint.Query<MembersView.Progress> request(Cluster cluster, Terminal terminal);

    /** Whether these members, with no change in progress, are what this subcommand asks for. */
    abstract boolean isReflectedIn(List<MembersView.Member> members);

    @Override
    Exit run(Terminal terminal) throws IOException {
      Cluster cluster = connection.open(terminal);
      Endpoint.Query<MembersView.Progress> change =
          request(cluster, terminal).with("action", commandName());
      MembersView.Progress done =
          cluster.once(
              node ->
                  new MemberChangeWait(node, terminal, connection.timeout, this::isReflectedIn)
                      .await(node.call(change), maxWait));
      terminal.data(done);
      String operands =
          Objects.requireNonNull(spec).positionalParameters().stream()
              .map(operand -> " " + operand.getValue())
              .collect(Collectors.joining());
      terminal.text("Done: " + commandName() + operands);
      return Exit.OK;
    }
  }

  /**
   * Returns the view with the reasons why connected members cannot catch up. Only a log's leader
   * knows these reasons, so all nodes are queried if a connected member is behind.
   */
  private static MembersView explained(MembersView view, Cluster cluster) {
    if (view.members().stream().allMatch(m -> !m.connected() || Objects.equals(m.behind(), 0L))) {
      return view;
    }
    Map<String, String> problems = new HashMap<>();
    for (NodeView node : cluster.survey(null).nodes().values()) {
      for (NodeView.Log log : node.logs()) {
        log.peers().stream()
            .filter(peer -> peer.connected() && peer.problem() != null && !peer.polled())
            .forEach(
                peer -> problems.putIfAbsent(peer.node(), peer.problem() + " [" + log.log() + "]"));
      }
    }
    return new MembersView(
        view.members().stream()
            .map(
                m ->
                    new MembersView.Member(
                        m.node(),
                        m.address(),
                        m.voting(),
                        m.connected(),
                        m.connected() && problems.containsKey(m.node())
                            ? problems.get(m.node())
                            : m.problem(),
                        m.behind(),
                        m.leads()))
            .toList(),
        view.change());
  }

  /**
   * Returns the members that a removal leaves, or fails if it cannot begin. Only previews call this
   * method: with {@code --yes} the cluster decides, and accepts the retry of a completed removal.
   */
  private static List<MembersView.Member> othersAfterRemoval(Cluster cluster, String id) {
    MembersView view = cluster.any(node -> node.call(Endpoint.Query.of(Route.MEMBERS)));
    List<String> ids = view.members().stream().map(MembersView.Member::node).toList();
    if (!ids.contains(id)) {
      throw new Failure(
          Exit.FAILED, "node %s is not a member; the members are %s".formatted(id, ids));
    }
    MembersView.Change change = view.change();
    if (change != null
        && change.phase() != ClusterStatus.Phase.REVERTING
        && !change.leaving().contains(id)) {
      throw new Failure(
          Exit.FAILED,
          "another membership change is in progress; wait for it, or cancel it: "
              + MemberChangeWait.describe(change));
    }
    return view.members().stream().filter(member -> !member.node().equals(id)).toList();
  }
}
