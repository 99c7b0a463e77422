package io.raftlog.admin.internal;

import io.raftlog.ConsumerStatus;
import io.raftlog.SubscriptionStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the warnings about work that consumer groups have left undone. */
public final class GroupWarnings {
  /**
   * The lag above which a Kafka connector gets a warning: five times Connect's default offset flush
   * interval.
   */
  private static final Duration CONNECTOR_LAG = Duration.ofMinutes(5);

  private GroupWarnings() {}

  /** Returns the warnings about the logs that the nodes have reported. */
  public static List<Finding> of(GroupsView view, Collection<NodeView> nodes) {
    Map<String, List<NodeView.Log>> logs =
        nodes.stream()
            .flatMap(node -> node.logs().stream())
            .collect(Collectors.groupingBy(NodeView.Log::log));
    List<Finding> warnings = new ArrayList<>();
    for (GroupsView.DeadLetters each : view.deadLetters()) {
      if (logs.containsKey(each.log()) || logs.containsKey(each.deadLetterLog())) {
        warnings.add(
            new Finding(
                describe(each, view, logs.getOrDefault(each.log(), List.of())),
                each.log(),
                each.name(),
                each.deadLetterLog()));
      }
    }
    for (GroupsView.Group group : view.groups()) {
      List<NodeView.Log> replicas = logs.get(group.log());
      if (replicas != null && LetterHold.parse(group.name()).isEmpty()) {
        idleWarning(group, replicas)
            .ifPresent(text -> warnings.add(Finding.ofGroup(group.log(), group.name(), text)));
      }
    }
    warnings.addAll(
        Blockages.warnings(
            nodes,
            (log, name) -> view.group(log, name).filter(GroupsView.Group::paused).isPresent()));
    if (!view.unmeasured().isEmpty()) {
      warnings.add(
          Finding.of(
              "the node could not read the backlog of %s in time, including %s, so this report may be incomplete; repeat the command"
                  .formatted(
                      Words.count(view.unmeasured().size(), "log"), view.unmeasured().get(0))));
    }
    return warnings;
  }

  private static String describe(
      GroupsView.DeadLetters letters, GroupsView view, List<NodeView.Log> source) {
    String operands =
        Stream.of(letters.log(), letters.name(), letters.deadLetterLog())
            .map(Words::word)
            .collect(Collectors.joining(" "));
    List<GroupsView.Group> readers =
        view.groups().stream()
            .filter(
                group ->
                    group.log().equals(letters.deadLetterLog())
                        && GroupsView.processesRecords(group.name()))
            .toList();
    String remedy;
    if (!readers.isEmpty()) {
      remedy =
          readers.stream()
              .map(reader -> remedyWithReader(letters, reader, operands))
              .collect(Collectors.joining(". "));
    } else if (source.stream().anyMatch(log -> log.stateMachine() != null)) {
      remedy =
          "A log with a state machine accepts no replay, so handle them yourself and then trim "
              + Words.word(letters.deadLetterLog());
    } else {
      remedy =
          "Fix the cause, then run `raftlog subscriptions replay %s`; to discard them instead, run `raftlog subscriptions discard %s --before %s`"
              .formatted(operands, operands, letters.endOffset());
    }
    return "subscription %s of log %s has %s; see `raftlog subscriptions dead-letters %s`. %s"
        .formatted(
            letters.name(),
            letters.log(),
            Words.count(letters.count(), "pending dead letter"),
            Words.word(letters.log()) + " " + Words.word(letters.name()),
            remedy);
  }

  /**
   * Gives advice for a dead-letter log that has a consumer group of its own. That group may retry
   * the records or only report them, and raftlog cannot tell which. The dead letters therefore
   * still cause a warning, but the warning must not recommend a replay, which might process them
   * twice.
   */
  private static String remedyWithReader(
      GroupsView.DeadLetters letters, GroupsView.Group reader, String operands) {
    long committed = Math.min(committedOffset(reader), letters.endOffset());
    String text =
        "Consumer group %s reads %s%s. If it retries them, a replay would handle them twice"
            .formatted(
                reader.name(),
                reader.log(),
                committed == letters.endOffset()
                    ? " and has committed all of them"
                    : " and is at offset " + committed);
    return committed == 0
        ? text
        : "%s; in that case, clear the committed ones with `raftlog subscriptions discard %s --before %s`"
            .formatted(text, operands, committed);
  }

  private static long committedOffset(GroupsView.Group group) {
    return group.slices().stream().mapToLong(GroupsView.Slice::position).min().orElse(0);
  }

  static Optional<String> idleWarning(GroupsView.Group group, List<NodeView.Log> replicas) {
    long lag =
        replicas.stream()
            .flatMap(log -> log.subscriptions().stream())
            .filter(each -> each.name().equals(group.name()))
            .mapToLong(SubscriptionStatus::lag)
            .max()
            .orElse(0);
    String subject = "subscription %s of log %s".formatted(group.name(), group.log());
    if (group.paused()) {
      return Optional.of(
          "%s is paused, and lags by %s. To continue, run `raftlog subscriptions resume %s %s`"
              .formatted(
                  subject,
                  Words.count(lag, "record"),
                  Words.word(group.log()),
                  Words.word(group.name())));
    }
    if (group.name().startsWith("connect/")) {
      // A Kafka connector is not listed as a consumer, and always lags until Connect has stored its
      // offsets. So warn only if the lag is older than CONNECTOR_LAG.
      return Optional.ofNullable(group.lagMillis())
          .filter(millis -> millis > CONNECTOR_LAG.toMillis())
          .map(
              millis ->
                  "%s lags by %s, of which the oldest is more than %s minutes old. Unless its Kafka connector is catching up, check the connector's status in Connect. If the connector was deleted, run `raftlog subscriptions remove`"
                      .formatted(subject, Words.count(lag, "record"), CONNECTOR_LAG.toMinutes()));
    }
    boolean hasConsumer =
        replicas.stream()
            .flatMap(log -> Blockages.consumers(log).stream())
            .anyMatch(
                each ->
                    each.name().equals(group.name())
                        && each.state() != ConsumerStatus.State.STOPPED);
    String format =
        GroupsView.isOutbox(group.name())
            ? "%s lags by %s and has no consumer, so it holds back retention. Start the outbox's application. If the outbox was renamed and has no rows left, remove the subscription with `raftlog subscriptions remove`"
            : "%s lags by %s and has no consumer. Start its application, unless that reads with subscription(), which is not listed as a consumer";
    return hasConsumer || lag == 0
        ? Optional.empty()
        : Optional.of(format.formatted(subject, Words.count(lag, "record")));
  }
}
