package io.raftlog.cli;

import io.raftlog.StateStatus;
import io.raftlog.admin.internal.NodeView;
import io.raftlog.admin.internal.Protocol;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "machine",
    description = {
      "Show state machines, write a snapshot, skip a command, or rebuild a state.",
      "A change waits 60s unless --timeout is given, and goes on after that."
    })
final class MachineCommand extends Action {
  @Mixin final Connection connection = new Connection();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description = {
        "status [LOG] (default)",
        "snapshot LOG",
        "skip LOG OFFSET",
        "rebuild LOG OFFSET"
      })
  String action = "status";

  @Parameters(index = "1..*", hidden = true)
  List<String> operands = new ArrayList<>();

  @Option(
      names = "--overrule",
      paramLabel = "ID,...",
      description =
          "skip: members that need not confirm. Their answers since the command are lost.")
  @Nullable String overruled;

  @Option(names = "--yes", description = "Confirm a skip or rebuild.")
  boolean yes;

  record Found(String log, String node, NodeView.Machine machine) {}

  @Override
  Exit run(Terminal terminal) throws IOException {
    if (overruled != null && !action.equals("skip")) {
      throw new Failure(Exit.USAGE, "--overrule is only for skip");
    }
    switch (action) {
      case "status" -> {
        return status(terminal);
      }
      case "snapshot" -> snapshot(terminal);
      case "skip" -> skip(terminal);
      case "rebuild" -> rebuild(terminal);
      default ->
          throw new Failure(
              Exit.USAGE, "expected status, snapshot, skip or rebuild, not '" + action + "'");
    }
    return Exit.OK;
  }

  private Exit status(Terminal terminal) throws IOException {
    expect(operands.isEmpty() ? "status" : "status [LOG]", operands);
    Cluster.Survey survey =
        connection.open(terminal).survey(operands.isEmpty() ? null : operands.get(0));
    List<Found> all = survey.nodes().values().stream().flatMap(MachineCommand::machines).toList();
    all.forEach(terminal::data);
    terminal.table(
        "LOG NODE PHASE READY NEXT LAG SNAPSHOT", all.stream().map(MachineCommand::row).toList());
    List<String> problems = new ArrayList<>();
    survey.failures().values().forEach(e -> problems.add(Failure.describe(e)));
    for (Found found : all) {
      NodeView.Machine machine = found.machine();
      Stream.of(machine.failure(), machine.snapshotFailure(), machine.difference())
          .filter(Objects::nonNull)
          .forEach(
              problem -> problems.add(found.node() + ": " + problem + " [" + found.log() + "]"));
    }
    problems.forEach(problem -> terminal.text("PROBLEM: " + problem));
    return problems.isEmpty() ? Exit.OK : Exit.PROBLEM_FOUND;
  }

  private static Stream<Found> machines(NodeView node) {
    return node.logs().stream()
        .flatMap(
            log ->
                Stream.ofNullable(log.stateMachine())
                    .map(machine -> new Found(log.log(), node.node(), machine)));
  }

  private static List<?> row(Found found) {
    NodeView.Machine machine = found.machine();
    return Arrays.asList(
        found.log(),
        found.node(),
        machine.phase(),
        machine.ready(),
        machine.nextOffset(),
        machine.lag(),
        machine.snapshotOffset());
  }

  private void snapshot(Terminal terminal) throws IOException {
    expect("snapshot LOG", operands);
    Cluster nodes =
        choose(
            "runs",
            machine ->
                machine.phase() == StateStatus.Phase.RUNNING
                    || machine.phase() == StateStatus.Phase.SAVING,
            terminal);
    terminal.text(
        "The snapshot has the commands before offset "
            + change(nodes, null, terminal).offset()
            + ".");
  }

  private void skip(Terminal terminal) throws IOException {
    expect("skip LOG OFFSET", operands);
    long offset = Values.offset(operands.get(1));
    Cluster nodes =
        choose(
            "has stopped at offset " + offset,
            machine ->
                machine.phase() == StateStatus.Phase.STOPPED && machine.nextOffset() == offset,
            terminal);
    announce(
        yes,
        "this makes the state machine of "
            + operands.get(0)
            + " leave out the command at offset "
            + offset
            + ", on every node and for good"
            + (overruled == null
                ? ""
                : ". It takes back the answers that "
                    + overruled
                    + " or an earlier release gave since that command"),
        terminal);
    change(nodes, offset, terminal);
    terminal.text("Skipped offset " + offset + ".");
  }

  private void rebuild(Terminal terminal) throws IOException {
    expect("rebuild LOG OFFSET", operands);
    long offset = Values.offset(operands.get(1));
    Cluster nodes =
        choose("was started", machine -> machine.phase() != StateStatus.Phase.CLOSED, terminal);
    announce(
        yes,
        "this replaces the state of "
            + operands.get(0)
            + " on every node. One node loads the last snapshot at or before offset "
            + offset
            + ", and applies the later commands with its present code",
        terminal);
    terminal.text(
        "The state is rebuilt, with a snapshot at offset "
            + change(nodes, offset, terminal).offset()
            + ".");
  }

  /** The nodes whose machine can take the call. */
  private Cluster choose(String condition, Predicate<NodeView.Machine> fits, Terminal terminal)
      throws IOException {
    Cluster.Survey survey = connection.open(terminal).survey(operands.get(0));
    // A refused skip takes 10 s by default, and its reason must not be lost to the timeout.
    Duration timeout =
        Objects.requireNonNull(spec).commandLine().getParseResult().hasMatchedOption("--timeout")
            ? connection.timeout
            : Duration.ofMillis(Protocol.MAX_TIMEOUT_MILLIS);
    List<Endpoint> fitting =
        survey.nodes().entrySet().stream()
            .filter(node -> machines(node.getValue()).map(Found::machine).anyMatch(fits))
            .map(node -> node.getKey().withTimeout(timeout))
            .toList();
    if (fitting.isEmpty()) {
      throw new Failure(
          Exit.FAILED,
          "no asked node has a state machine of "
              + operands.get(0)
              + " that "
              + condition
              + "; see `raftlog machine`");
    }
    return new Cluster(terminal, fitting);
  }

  private NodeView.Done change(Cluster nodes, @Nullable Long offset, Terminal terminal) {
    Endpoint.Query query =
        Endpoint.Query.of("machine")
            .with("action", action)
            .with("log", operands.get(0))
            .with("offset", offset)
            .with("overrule", overruled);
    NodeView.Done done = nodes.any(node -> node.post(query, NodeView.Done.class));
    terminal.data(done);
    return done;
  }
}
