package io.raftlog.cli;

import io.raftlog.admin.internal.MembersView;
import io.raftlog.admin.internal.NodeView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "members",
    description = {
      "List, add, remove or replace members.",
      "A change goes on if this command is ended; `members cancel` gives it up."
    })
final class MembersCommand extends Action {
  private static final Endpoint.Query MEMBERS = Endpoint.Query.of("members");

  @Mixin final Connection connection = new Connection();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description = {
        "list (default)",
        "add ID ADDRESS",
        "add-learner ID ADDRESS",
        "remove ID",
        "replace OLD-ID NEW-ID ADDRESS",
        "cancel"
      })
  String action = "list";

  @Parameters(index = "1..*", hidden = true)
  List<String> operands = new ArrayList<>();

  @Option(names = "--yes", description = "Confirm a removal or replacement.")
  boolean yes;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = "Stop waiting for a change after this long. Default: no limit.")
  @Nullable Duration patience;

  @Override
  Exit run(Terminal terminal) throws IOException {
    if (action.equals("list")) {
      list(terminal);
    } else {
      Endpoint.Query change = change().with("action", action);
      MembersView.Progress done =
          connection
              .open(terminal)
              .any(node -> follow(node, node.post(change, MembersView.Progress.class), terminal));
      terminal.data(done);
      terminal.text(("Done: " + action + " " + String.join(" ", operands)).strip());
    }
    return Exit.OK;
  }

  private void list(Terminal terminal) throws IOException {
    expect("list", operands);
    Cluster cluster = connection.open(terminal);
    MembersView view =
        explained(cluster.any(node -> node.get(MEMBERS, MembersView.class)), cluster);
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
      terminal.text("Change under way: " + describe(change));
    }
  }

  /** Adds why connected members cannot catch up, which only the leader of each log knows. */
  private static MembersView explained(MembersView view, Cluster cluster) {
    if (view.members().stream().allMatch(m -> !m.connected() || Objects.equals(m.behind(), 0L))) {
      return view;
    }
    Map<String, String> problems = new HashMap<>();
    for (NodeView node : cluster.survey(null).nodes().values()) {
      for (NodeView.Log log : node.logs()) {
        log.peers().stream()
            .filter(peer -> peer.connected() && peer.problem() != null)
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
                        m.problem() == null ? problems.get(m.node()) : m.problem(),
                        m.behind(),
                        m.leads()))
            .toList(),
        view.change());
  }

  private Endpoint.Query change() {
    return switch (action) {
      case "add", "add-learner" -> {
        expect(action + " ID ADDRESS", operands);
        yield MEMBERS.with("id", operands.get(0)).with("address", operands.get(1));
      }
      case "remove" -> {
        expect("remove ID", operands);
        confirm(yes, operands.get(0) + " can return only with an empty directory");
        yield MEMBERS.with("id", operands.get(0));
      }
      case "replace" -> {
        expect("replace OLD-ID NEW-ID ADDRESS", operands);
        confirm(yes || operands.get(0).equals(operands.get(1)), "this removes " + operands.get(0));
        yield MEMBERS
            .with("old", operands.get(0))
            .with("id", operands.get(1))
            .with("address", operands.get(2));
      }
      case "cancel" -> {
        expect("cancel", operands);
        yield MEMBERS;
      }
      default ->
          throw new Failure(
              Exit.USAGE, "unknown action '" + action + "'; see `raftlog members --help`");
    };
  }

  private MembersView.Progress follow(
      Endpoint node, MembersView.Progress first, Terminal terminal) {
    long startNanos = System.nanoTime();
    MembersView.Progress progress = first;
    while (!progress.done()) {
      if (patience != null && System.nanoTime() - startNanos >= patience.toNanos()) {
        throw unfinished(state(node));
      }
      terminal.progress(state(node));
      try {
        progress =
            node.get(
                Endpoint.Query.of("members/change").with("ticket", first.ticket()),
                MembersView.Progress.class);
      } catch (Failure e) {
        throw e.exit == Exit.FAILED ? e : unfinished(Failure.describe(e));
      }
    }
    return progress;
  }

  private static Failure unfinished(String reason) {
    return new Failure(
        Exit.OUTCOME_UNKNOWN, reason + ". The change may still complete; see `raftlog members`");
  }

  private static String state(Endpoint node) {
    try {
      MembersView.Change change = node.get(MEMBERS, MembersView.class).change();
      return change == null ? "waiting for the members to confirm" : describe(change);
    } catch (Failure e) {
      return Failure.describe(e); // a node that removes itself still tells the outcome
    }
  }

  private static String describe(MembersView.Change change) {
    return change.phase().name().toLowerCase(Locale.ROOT).replace('_', ' ')
        + (change.joining().isEmpty() ? "" : ", joining " + change.joining())
        + (change.leaving().isEmpty() ? "" : ", leaving " + change.leaving())
        + (change.waitingFor() == null ? "" : ": " + change.waitingFor());
  }
}
