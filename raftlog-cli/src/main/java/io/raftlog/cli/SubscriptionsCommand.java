package io.raftlog.cli;

import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.NodeView;
import io.raftlog.admin.internal.Protocol;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "subscriptions",
    description = {
      "List, move or remove durable subscriptions, or replay their dead letters.",
      "A PLACE is " + Place.FORMS + "."
    })
final class SubscriptionsCommand extends Action {
  @Mixin final Connection connection = new Connection();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description = {
        "list [LOG] (default)",
        "skip LOG NAME OFFSET",
        "seek LOG NAME PLACE",
        "remove LOG NAME",
        "replay LOG NAME DEAD-LETTER-LOG"
      })
  String action = "list";

  @Parameters(index = "1..*", hidden = true)
  List<String> operands = new ArrayList<>();

  @Option(names = "--yes", description = "Do it. Without this option, only say what it does.")
  boolean yes;

  record Listed(
      String log, String name, long position, long lag, List<NodeView.Consumer> consumers) {}

  @Override
  Exit run(Terminal terminal) throws IOException {
    switch (action) {
      case "list" -> list(terminal);
      case "skip" -> skip(terminal);
      case "seek" -> seek(terminal);
      case "remove" -> remove(terminal);
      case "replay" -> replay(terminal);
      default ->
          throw new Failure(
              Exit.USAGE, "expected list, skip, seek, remove or replay, not '" + action + "'");
    }
    return Exit.OK;
  }

  private void list(Terminal terminal) throws IOException {
    expect(operands.isEmpty() ? "list" : "list [LOG]", operands);
    NodeView view =
        connection.open(terminal).any(node -> node.status(operands.isEmpty() ? null : log()));
    List<Listed> all = new ArrayList<>();
    for (NodeView.Log log : view.logs()) {
      for (SubscriptionStatus each : log.subscriptions()) {
        all.add(
            new Listed(
                log.log(), each.name(), each.position(), each.lag(), consumers(log, each.name())));
      }
    }
    all.forEach(terminal::data);
    terminal.table(
        "LOG SUBSCRIPTION POSITION LAG CONSUMERS",
        all.stream()
            .map(
                each ->
                    Arrays.asList(
                        each.log(),
                        each.name(),
                        each.position(),
                        each.lag(),
                        owners(each.consumers())))
            .toList());
    Blockages.of(List.of(view)).forEach(problem -> terminal.text("PROBLEM: " + problem));
    if (view.logs().stream().anyMatch(log -> log.consumers() == null)) {
      terminal.note(
          view.node() + " runs an older version of raftlog, which does not know consumers");
    }
  }

  private static List<NodeView.Consumer> consumers(NodeView.Log log, String name) {
    return Blockages.consumers(log).stream().filter(each -> each.name().equals(name)).toList();
  }

  private static @Nullable String owners(List<NodeView.Consumer> consumers) {
    boolean isSliced = consumers.stream().mapToInt(each -> each.slices().size()).sum() > 1;
    return consumers.isEmpty()
        ? null
        : consumers.stream()
            .map(
                each ->
                    each.node()
                        + " "
                        + Terminal.cell(each.state())
                        + (isSliced
                            ? " (" + Values.count(each.slices().size(), "slice") + ")"
                            : ""))
            .collect(Collectors.joining(", "));
  }

  private void skip(Terminal terminal) throws IOException {
    expect("skip LOG NAME OFFSET", operands);
    long offset = Values.offset(operands.get(2));
    Cluster cluster = connection.open(terminal);
    long position = subscription(Place.current(cluster, log())).position();
    if (position > offset) {
      throw new Failure(
          Exit.FAILED,
          subject() + " is at offset " + position + " already, so nothing was skipped");
    }
    announce(
        yes,
        "this moves "
            + subject()
            + " past the record at offset "
            + offset
            + ", which it then never handles. The record stays in the log",
        terminal);
    change(cluster, query().with("offset", offset), terminal);
    terminal.text("Skipped offset " + offset + ".");
  }

  private void seek(Terminal terminal) throws IOException {
    expect("seek LOG NAME PLACE", operands);
    Cluster cluster = connection.open(terminal);
    Place place = Place.find(cluster, log(), operands.get(2));
    long from = subscription(place.log()).position();
    long to = place.offset();
    if (to < place.log().startOffset()) {
      throw new Failure(
          Exit.FAILED,
          "offset " + to + " is trimmed; " + log() + " begins at " + place.log().startOffset());
    }
    announce(
        yes,
        "this moves "
            + subject()
            + ", with all its slices, from offset "
            + from
            + " to "
            + to
            + (to > from ? ". It never handles " + Values.count(to - from, "record") : "")
            + (to < from ? ". It handles " + Values.count(from - to, "record") + " again" : ""),
        terminal);
    NodeView.Done done =
        change(
            cluster,
            query().with("offset", to).with("earliest", operands.get(2).equals("start")),
            terminal);
    terminal.text("The position is " + done.offset() + ".");
  }

  private void remove(Terminal terminal) throws IOException {
    expect("remove LOG NAME", operands);
    Cluster cluster = connection.open(terminal);
    SubscriptionStatus status = subscription(Place.current(cluster, log()));
    announce(
        yes,
        "this deletes "
            + subject()
            + " with its position "
            + status.position()
            + ". The retention may then trim the "
            + Values.count(status.lag(), "record")
            + " that it has not handled",
        terminal);
    change(cluster, query(), terminal);
    terminal.text("Subscription " + name() + " is removed.");
  }

  private void replay(Terminal terminal) throws IOException {
    expect("replay LOG NAME DEAD-LETTER-LOG", operands);
    String letters = operands.get(2);
    Cluster cluster = connection.open(terminal);
    List<String> readers =
        Place.current(cluster, log()).subscriptions().stream()
            .map(SubscriptionStatus::name)
            .toList();
    NodeView.Log ofLetters = Place.current(cluster, letters);
    long until = ofLetters.endOffset();
    Endpoint.Query replay =
        Endpoint.Query.of("replay")
            .with("log", log())
            .with("name", name())
            .with("letters", letters)
            .with("until", until);
    long waiting =
        pages(
                until,
                "counting",
                terminal,
                from ->
                    cluster.any(
                        node -> node.get(replay.with("from", from), NodeView.Replayed.class)))
            .letters();
    // Without letters, a replay still moves its cursor, and ends what an earlier one has left.
    boolean hasCursor =
        ofLetters.subscriptions().stream()
            .anyMatch(each -> each.name().equals(Protocol.replayCursor(log(), name())));
    if (waiting > 0) {
      announce(
          yes,
          "this appends "
              + Values.count(waiting, "dead letter")
              + " of "
              + name()
              + " to the end of "
              + log()
              + " as new records. Every reader of "
              + log()
              + " gets them, so also the subscriptions "
              + readers,
          terminal);
    } else if (!yes || !hasCursor) {
      terminal.data(new NodeView.Replayed(0, 0, until));
      terminal.text("Log " + letters + " has no dead letters of " + subject() + " to replay.");
      return;
    }
    NodeView.Replayed done =
        pages(
            until,
            "replaying",
            terminal,
            from -> cluster.any(true, node -> node.post(replay, NodeView.Replayed.class)));
    terminal.data(done);
    terminal.text(
        "Replayed "
            + Values.count(done.letters(), "dead letter")
            + (done.duplicates() == 0
                ? "."
                : "; an earlier attempt had appended " + done.duplicates() + " of them."));
  }

  private static NodeView.Replayed pages(
      long until, String activity, Terminal terminal, LongFunction<NodeView.Replayed> call) {
    NodeView.Replayed sum = new NodeView.Replayed(0, 0, 0);
    do {
      NodeView.Replayed page = call.apply(sum.nextOffset());
      sum =
          new NodeView.Replayed(
              sum.letters() + page.letters(),
              sum.duplicates() + page.duplicates(),
              page.nextOffset());
      terminal.progress(activity + ": at offset " + sum.nextOffset() + " of " + until);
    } while (sum.nextOffset() < until);
    return sum;
  }

  private String log() {
    return operands.get(0);
  }

  private String name() {
    return operands.get(1);
  }

  private String subject() {
    return "subscription " + name() + " of " + log();
  }

  private SubscriptionStatus subscription(NodeView.Log log) {
    return log.subscriptions().stream()
        .filter(each -> each.name().equals(name()))
        .findAny()
        .orElseThrow(
            () ->
                new Failure(
                    Exit.FAILED,
                    "log "
                        + log()
                        + " has no subscription \""
                        + name()
                        + "\"; see `raftlog subscriptions`"));
  }

  private Endpoint.Query query() {
    return Endpoint.Query.of("subscriptions")
        .with("action", action)
        .with("log", log())
        .with("name", name());
  }

  private static NodeView.Done change(Cluster cluster, Endpoint.Query query, Terminal terminal) {
    NodeView.Done done = cluster.any(node -> node.post(query, NodeView.Done.class));
    terminal.data(done);
    return done;
  }
}
