package io.raftlog.cli;

import io.raftlog.DeadLetter;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.NodeView;
import io.raftlog.admin.internal.ReplayPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "replay",
    description = "Redeliver a consumer group's dead letters to that group. Requires --yes.")
final class ReplayCommand extends GroupCommand {
  private static final NodeView.Replayed NO_LETTERS = new NodeView.Replayed(0, 0, 0);

  @Parameters(
      index = "2",
      paramLabel = "DEAD-LETTER-LOG",
      description = "The group's dead-letter log.")
  String letters = "";

  @Option(
      names = "--from",
      paramLabel = "OFFSET",
      description = "Permanently skip the records before this offset of the dead-letter log.")
  @Nullable Long fromOffset;

  @Option(
      names = "--offset",
      paramLabel = "OFFSET",
      description =
          "Replay only the record at this offset of the dead-letter log. The others stay pending.")
  @Nullable Long onlyOffset;

  @Option(
      names = "--include-redelivered",
      description = "Also replay the dead letters whose records a seek has redelivered.")
  boolean includeRedelivered;

  @Option(
      names = "--all-groups",
      description =
          "Deliver the copies to every consumer group of LOG. Implies --include-redelivered.")
  boolean allGroups;

  @Override
  Exit run(Terminal terminal) throws IOException {
    if (onlyOffset != null && (fromOffset != null || allGroups)) {
      throw new Failure(Exit.USAGE, "--offset cannot be combined with --from or --all-groups");
    }
    long first = Objects.requireNonNullElse(fromOffset, 0L);
    Cluster cluster = connection.open(terminal);
    NodeView.Log source = Place.current(cluster, log);
    NodeView.Log deadLetterLog = Place.find(cluster, letters, Long.toString(first)).log();
    long until = deadLetterLog.endOffset();
    ReplayPlan plan = plan(cluster, first, until, terminal);
    if (onlyOffset != null) {
      return replayOne(cluster, onlyOffset, plan, source, terminal);
    }
    NodeView.Replayed waiting = plan.counts();
    if (waiting.strays() > 0 && fromOffset == null) {
      throw strays(waiting, plan(cluster, waiting.straysEnd(), until, terminal).counts());
    }
    ReplaySelection selection =
        new ReplaySelection(includeRedelivered ? List.of() : plan.pending());
    // A bookmark is the subscription that stores a replay's progress. If one exists, the replay
    // must run even without dead letters, to move the bookmark and to finish an interrupted replay.
    boolean hasBookmark =
        deadLetterLog.subscriptions().stream()
            .anyMatch(
                each ->
                    DeadLetter.isReplayBookmark(each.name())
                        && each.name().endsWith("/" + log + "/" + name));
    if (waiting.letters() == 0
        && !hasBookmark
        && (first == 0 || plan(cluster, 0, first, terminal).counts().letters() == 0)) {
      var unused = subscription(source); // rejects a mistyped name
    }
    if (waiting.letters() > 0 || first > 0) {
      announce(
          yes,
          consequence(
              waiting.letters(), selection.skippedCount(), selection.uncertainCount(), source),
          terminal);
    } else if (!yes || !hasBookmark) {
      terminal.data(new NodeView.Replayed(0, 0, until));
      terminal.text("Log %s has no dead letters of %s to replay.".formatted(letters, subject()));
      return Exit.OK;
    }
    NodeView.Replayed done =
        first == 0
            ? NO_LETTERS
            : advance(cluster, new ReplaySelection.Range(first, true), terminal);
    for (ReplaySelection.Range range : selection.ranges(until)) {
      done = done.plus(advance(cluster, range, terminal));
    }
    return report(done, terminal);
  }

  private Exit replayOne(
      Cluster cluster, long offset, ReplayPlan plan, NodeView.Log source, Terminal terminal) {
    List<ReplayPlan.Pending> chosen =
        plan.pending().stream().filter(letter -> letter.offset() == offset).toList();
    if (chosen.isEmpty()) {
      throw new Failure(
          Exit.FAILED,
          "offset %s of log %s is not a pending dead letter of %s; it may already have been replayed or skipped. Find the offset with `raftlog read %s`"
              .formatted(offset, letters, subject(), Values.word(letters)));
    }
    if (!includeRedelivered && new ReplaySelection(plan.pending()).skips(offset)) {
      throw new Failure(
          Exit.FAILED,
          "the record of the dead letter at offset %s has been redelivered since. If it failed again, replay its newest dead letter; to replay this one anyway, add --include-redelivered"
              .formatted(offset));
    }
    announce(
        yes,
        consequence(1, 0, chosen.get(0).maybeRedelivered() && !includeRedelivered ? 1 : 0, source),
        terminal);
    Endpoint.Query query = request("/one", offset + 1);
    return report(cluster.any(true, node -> node.post(query, NodeView.Replayed.class)), terminal);
  }

  private static Exit report(NodeView.Replayed done, Terminal terminal) {
    terminal.data(done);
    String count = Values.count(done.letters(), "dead letter");
    terminal.text(
        done.duplicates() == 0
            ? "Replayed %s.".formatted(count)
            : "Replayed %s; an earlier attempt had appended %s of them."
                .formatted(count, done.duplicates()));
    return Exit.OK;
  }

  /**
   * Fetches the pending dead letters between two offsets, page by page. With {@code --all-groups},
   * the node returns only their counts.
   */
  private ReplayPlan plan(Cluster cluster, long first, long until, Terminal terminal) {
    List<ReplayPlan.Pending> pending = new ArrayList<>();
    LongFunction<NodeView.Replayed> readPage =
        from -> {
          Endpoint.Query query = request("", until).with("from", Math.max(first, from));
          if (allGroups) {
            return cluster.any(node -> node.get(query, NodeView.Replayed.class));
          }
          ReplayPlan page = cluster.any(node -> node.get(query, ReplayPlan.class));
          pending.addAll(page.pending());
          return page.counts();
        };
    return new ReplayPlan(pages(until, "counting", terminal, readPage), pending);
  }

  private Failure strays(NodeView.Replayed all, NodeView.Replayed afterStrays) {
    long valid = all.letters() - all.strays() - afterStrays.letters();
    String advice =
        valid == 0
            ? "add --from %s to skip them, or --from 0 to replay them too"
                .formatted(all.straysEnd())
            : "add --from 0 to replay them too. Starting after the last of them, at offset %s, would also drop %s"
                .formatted(all.straysEnd(), Values.count(valid, "valid dead letter"));
    return new Failure(
        Exit.FAILED,
        "log %s does not contain the source records of %s; it may have been recreated or restored. Nothing was changed; %s"
            .formatted(log, Values.count(all.strays(), "dead letter"), advice));
  }

  private String consequence(long waiting, long skipped, long uncertain, NodeView.Log source) {
    StringJoiner text = new StringJoiner(". ");
    text.add(
        "this appends %s of %s to the end of %s as new records"
            .formatted(Values.count(waiting - skipped, "dead letter"), name, log));
    text.add(
        allGroups
            ? "Every reader of %s receives them, including the subscriptions %s"
                .formatted(
                    log, source.subscriptions().stream().map(SubscriptionStatus::name).toList())
            : "Other consumer groups skip the copies, but read(), subscribe(), subscription() and consumers of older raftlog versions receive them");
    if (skipped > 0) {
      text.add(
          "It skips %s whose records a seek has redelivered, unless you add --include-redelivered"
              .formatted(Values.count(skipped, "dead letter")));
    }
    if (uncertain > 0) {
      text.add(
          "Warning: for %s, the log cannot tell whether a seek has redelivered the record. If one has, the group handles that record twice"
              .formatted(Values.count(uncertain, "dead letter")));
    }
    if (fromOffset != null && fromOffset > 0) {
      text.add("It permanently skips the dead letters before offset %s".formatted(fromOffset));
    }
    return text.toString();
  }

  private NodeView.Replayed advance(
      Cluster cluster, ReplaySelection.Range range, Terminal terminal) {
    Endpoint.Query step = request(range.isSkipped() ? "/skip" : "", range.until());
    return pages(
        range.until(),
        "replaying",
        terminal,
        from -> cluster.any(true, node -> node.post(step, NodeView.Replayed.class)));
  }

  private Endpoint.Query request(String suffix, long until) {
    return Endpoint.Query.of((allGroups ? "replay" : "replay/group") + suffix)
        .with("log", log)
        .with("name", name)
        .with("letters", letters)
        .with("until", until);
  }

  private static NodeView.Replayed pages(
      long until, String activity, Terminal terminal, LongFunction<NodeView.Replayed> call) {
    NodeView.Replayed sum = NO_LETTERS;
    do {
      sum = sum.plus(call.apply(sum.nextOffset()));
      terminal.progress("%s: at offset %s of %s".formatted(activity, sum.nextOffset(), until));
    } while (sum.nextOffset() < until);
    return sum;
  }

  /**
   * Prints the replay bookmarks, which are the subscriptions that store the progress of dead-letter
   * replays. They get their own table, because consumers and lag do not apply to them.
   */
  static void printBookmarks(Collection<NodeView.Log> logs, Terminal terminal) {
    List<List<?>> rows = new ArrayList<>();
    for (NodeView.Log log : logs) {
      log.subscriptions().stream()
          .filter(each -> DeadLetter.isReplayBookmark(each.name()))
          .forEach(each -> rows.add(List.of(log.log(), each.name(), each.position())));
    }
    if (!rows.isEmpty()) {
      terminal.text("");
      terminal.table("LOG REPLAY-BOOKMARK OFFSET", rows);
    }
  }
}
