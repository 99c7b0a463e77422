package io.raftlog.cli;

import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.NodeView;
import io.raftlog.admin.internal.Protocol;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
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
  private static final NodeView.Replayed NO_LETTERS = new NodeView.Replayed(0, 0, 0);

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

  @Option(
      names = "--from",
      paramLabel = "OFFSET",
      description = "replay: leave out the letters before this offset of their log, for good.")
  @Nullable String firstLetter;

  record Listed(
      String log, String name, long position, long lag, List<NodeView.Consumer> consumers) {}

  @Override
  Exit run(Terminal terminal) throws IOException {
    if (firstLetter != null && !action.equals("replay")) {
      throw new Failure(Exit.USAGE, "--from is only for replay");
    }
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
    NodeView.Log log = Place.current(cluster, log());
    long position = subscription(log).position();
    if (position > offset) {
      throw new Failure(
          Exit.FAILED,
          subject() + " is at offset " + position + " already, so nothing was skipped");
    }
    // Only a blocked consumer shows where a slice stands beyond the lowest position.
    boolean standsThere =
        position == offset
            || consumers(log, name()).stream()
                .anyMatch(each -> Objects.equals(each.blockedOffset(), offset));
    if (!standsThere || offset >= log.endOffset()) {
      throw new Failure(
          Exit.FAILED,
          subject()
              + " does not stand at a record with offset "
              + offset
              + ", so nothing was skipped; its position is "
              + position);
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
    NodeView.Log log = Place.current(cluster, log());
    SubscriptionStatus status = subscription(log);
    Protocol.removalRefusal(name(), Blockages.consumers(log))
        .ifPresent(
            why -> {
              throw new Failure(Exit.FAILED, why);
            });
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
    long first = firstLetter == null ? 0 : Values.offset(firstLetter);
    Cluster cluster = connection.open(terminal);
    NodeView.Log log = Place.current(cluster, log());
    NodeView.Log ofLetters = Place.find(cluster, letters(), Long.toString(first)).log();
    long until = ofLetters.endOffset();
    NodeView.Replayed waiting = count(cluster, first, until, terminal);
    // Without letters, a replay still moves its cursor, and ends what an earlier one has left.
    boolean hasCursor =
        ofLetters.subscriptions().stream()
            .anyMatch(each -> each.name().equals(Protocol.replayCursor(log(), name())));
    if (waiting.letters() == 0 && !hasCursor) {
      var unused = subscription(log); // refuses a mistyped name
    }
    if (waiting.letters() > 0 || first > 0) {
      announce(yes, replayConsequence(waiting.letters(), first, log), terminal);
    } else if (!yes || !hasCursor) {
      terminal.data(new NodeView.Replayed(0, 0, until));
      terminal.text("Log " + letters() + " has no dead letters of " + subject() + " to replay.");
      return;
    }
    NodeView.Replayed done =
        first == 0 ? NO_LETTERS : advance(cluster, "replay/skip", first, terminal);
    done = done.plus(advance(cluster, "replay", until, terminal));
    terminal.data(done);
    terminal.text(
        "Replayed "
            + Values.count(done.letters(), "dead letter")
            + (done.duplicates() == 0
                ? "."
                : "; an earlier attempt had appended " + done.duplicates() + " of them."));
  }

  /** Counts the letters that wait. Refuses strays, unless the operator has said where to begin. */
  private NodeView.Replayed count(Cluster cluster, long first, long until, Terminal terminal) {
    NodeView.Replayed waiting =
        pages(
            until,
            "counting",
            terminal,
            from -> {
              Endpoint.Query page =
                  replayQuery("replay", until).with("from", Math.max(first, from));
              return cluster.any(node -> node.get(page, NodeView.Replayed.class));
            });
    if (waiting.strays() > 0 && firstLetter == null) {
      throw new Failure(
          Exit.FAILED,
          log()
              + " does not have the records of "
              + Values.count(waiting.strays(), "dead letter")
              + ", as if they came from a deleted log of that name. Nothing was changed; add --from "
              + waiting.straysEnd()
              + " to begin after the last of them, or --from 0 to replay them too");
    }
    return waiting;
  }

  private String replayConsequence(long count, long first, NodeView.Log log) {
    return "this appends "
        + Values.count(count, "dead letter")
        + " of "
        + name()
        + " to the end of "
        + log()
        + " as new records. Every reader of "
        + log()
        + " gets them, so also the subscriptions "
        + log.subscriptions().stream().map(SubscriptionStatus::name).toList()
        + (first == 0 ? "" : ". No replay takes the letters before offset " + first + " any more");
  }

  private NodeView.Replayed advance(Cluster cluster, String path, long until, Terminal terminal) {
    Endpoint.Query step = replayQuery(path, until);
    return pages(
        until,
        "replaying",
        terminal,
        from -> cluster.any(true, node -> node.post(step, NodeView.Replayed.class)));
  }

  private Endpoint.Query replayQuery(String path, long until) {
    return Endpoint.Query.of(path)
        .with("log", log())
        .with("name", name())
        .with("letters", letters())
        .with("until", until);
  }

  private static NodeView.Replayed pages(
      long until, String activity, Terminal terminal, LongFunction<NodeView.Replayed> call) {
    NodeView.Replayed sum = NO_LETTERS;
    do {
      sum = sum.plus(call.apply(sum.nextOffset()));
      terminal.progress(activity + ": at offset " + sum.nextOffset() + " of " + until);
    } while (sum.nextOffset() < until);
    return sum;
  }

  private String letters() {
    return operands.get(2);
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
