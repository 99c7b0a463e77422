package io.raftlog.admin.internal.advice;

import io.raftlog.ConsumerStatus;
import io.raftlog.ProblemKind;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.protocol.Finding;
import io.raftlog.admin.internal.protocol.GroupsView;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.shared.SuggestedCommand;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the warnings about work that consumer groups have left undone. */
final class GroupWarnings {
  /**
   * The lag above which a Kafka connector gets a warning: five times Connect's default offset flush
   * interval.
   */
  private static final Duration CONNECTOR_LAG = Duration.ofMinutes(5);

  /** The age of a group's oldest unhandled record above which the group gets a warning. */
  private static final Duration MAX_LAG = Duration.ofMinutes(5);

  /** The age of a waiting key's oldest record above which the group gets a warning. */
  private static final Duration MAX_KEY_WAIT = Duration.ofDays(1);

  private GroupWarnings() {}

  /** Returns the warnings about the logs that the nodes have reported. */
  static List<Finding> of(GroupsView view, Collection<NodeView> nodes) {
    Map<String, List<NodeView.Log>> logs =
        nodes.stream()
            .flatMap(node -> node.logs().stream())
            .collect(Collectors.groupingBy(NodeView.Log::log));
    List<Finding> warnings = new ArrayList<>();
    for (GroupsView.DeadLetters each : view.deadLetters()) {
      if (logs.containsKey(each.log()) || logs.containsKey(each.deadLetterLog())) {
        warnings.add(describe(each, view, logs));
      }
    }
    warnings.addAll(Trims.deadLetterLosses(nodes));
    for (GroupsView.Group group : view.groups()) {
      List<NodeView.Log> replicas = logs.get(group.log());
      if (replicas != null && SubscriptionKind.of(group.name()) != SubscriptionKind.HOLD) {
        idleWarning(group, replicas)
            .map(text -> Finding.ofGroup(group.log(), group.name(), text))
            .map(
                finding ->
                    group.paused() ? finding.withCommandAdvice(resumeAdvice(group)) : finding)
            .ifPresent(warnings::add);
      }
    }
    warnings.addAll(
        Blockages.warnings(
            nodes,
            (log, name) -> view.group(log, name).filter(GroupsView.Group::paused).isPresent()));
    warnings.addAll(lagWarnings(view, nodes, warnings));
    view.groups().stream()
        .filter(group -> logs.containsKey(group.log()))
        .forEach(group -> keyWarning(group).ifPresent(warnings::add));
    if (!view.unmeasured().isEmpty()) {
      warnings.add(
          Finding.of(
              "the node could not read the backlog of %s in time, including %s, so this report may be incomplete; repeat the command"
                  .formatted(
                      Words.count(view.unmeasured().size(), "log"), view.unmeasured().get(0))));
    }
    return warnings;
  }

  private static Optional<Finding> keyWarning(GroupsView.Group group) {
    return Optional.ofNullable(group.waitingKeys())
        .filter(
            keys -> Objects.requireNonNullElse(keys.oldestMillis(), 0L) > MAX_KEY_WAIT.toMillis())
        .map(
            keys ->
                Finding.ofGroup(
                    group.log(),
                    group.name(),
                    "group %s of log %s has a waiting key whose record at offset %s is over a day old, and holds back retention. Fix the cause, or let the handler give up on old records"
                        .formatted(group.name(), group.log(), keys.oldestOffset())));
  }

  private static String resumeAdvice(GroupsView.Group group) {
    return "To continue, run `%s`"
        .formatted(SuggestedCommand.of("subscriptions resume", group.log(), group.name()));
  }

  /**
   * Warns of the groups that may soon lose records, and of those that are far behind without
   * another finding that explains the lag. Pending dead letters do not explain a lag.
   */
  private static List<Finding> lagWarnings(
      GroupsView view, Collection<NodeView> nodes, List<Finding> others) {
    Set<List<String>> explained =
        Stream.concat(others.stream(), Blockages.of(nodes).stream())
            .filter(finding -> finding.deadLetterLog() == null)
            .map(finding -> Arrays.asList(finding.log(), finding.group()))
            .collect(Collectors.toSet());
    Map<String, NodeView.Log> logs = Trims.newestReplicas(nodes);
    List<Finding> warnings = new ArrayList<>();
    for (GroupsView.Group group : view.groups()) {
      NodeView.Log log = logs.get(group.log());
      if (log != null && SubscriptionKind.of(group.name()).isReader()) {
        boolean isExplained = explained.contains(List.of(group.log(), group.name()));
        Trims.warning(group, log)
            .or(() -> isExplained ? Optional.empty() : slowWarning(group, log))
            .map(text -> Finding.ofGroup(group.log(), group.name(), text))
            .ifPresent(finding -> warnings.add(finding.withKind(Finding.Kind.BEHIND)));
      }
    }
    return warnings;
  }

  private static Optional<String> slowWarning(GroupsView.Group group, NodeView.Log log) {
    Long lagMillis = group.millisBehind();
    if (lagMillis == null || lagMillis <= MAX_LAG.toMillis() || isDelayed(group, log)) {
      return Optional.empty();
    }
    return Optional.of(
        "group %s of log %s is %s minutes behind. It may be catching up; if its lag keeps growing, speed up its handler or add slices"
            .formatted(group.name(), group.log(), Duration.ofMillis(lagMillis).toMinutes()));
  }

  private static boolean isDelayed(GroupsView.Group group, NodeView.Log log) {
    return log.consumers().stream()
        .anyMatch(
            each -> each.name().equals(group.name()) && each.problemKind() == ProblemKind.DELAYED);
  }

  private static Finding describe(
      GroupsView.DeadLetters letters, GroupsView view, Map<String, List<NodeView.Log>> logs) {
    List<NodeView.Log> source = logs.getOrDefault(letters.log(), List.of());

    List<GroupsView.Group> readers =
        view.groups().stream()
            .filter(
                group ->
                    group.log().equals(letters.deadLetterLog())
                        && SubscriptionKind.of(group.name()).isReader())
            .toList();
    String discard = command("discard --before " + letters.endOffset(), letters);
    String remedy;
    String consoleRemedy;
    if (letters.sourceRemoved()) {
      consoleRemedy =
          "Log %s is no longer configured. Configure it again to replay them, or discard them"
              .formatted(letters.log());
      remedy = consoleRemedy + " with " + discard;
    } else if (letters.redelivered() == letters.count()) {
      consoleRemedy =
          "A rewind or seek redelivers their records, so they need no replay. When the group has caught up, discard them";
      remedy = consoleRemedy + " with " + discard;
    } else if (!readers.isEmpty()) {
      remedy =
          readers.stream()
                  .map(reader -> remedyWithReader(letters, reader))
                  .collect(Collectors.joining(". "))
              + ". To delete retried dead letters automatically, give log %s an age"
                  .formatted(letters.deadLetterLog());
      consoleRemedy =
          "Another group reads %s. If it retries them, a replay would handle them twice"
              .formatted(letters.deadLetterLog());
    } else if (source.stream().anyMatch(log -> log.stateMachine() != null)) {
      consoleRemedy =
          "A log with a state machine accepts no replay, so handle them yourself and then discard them";
      remedy = consoleRemedy + " with " + discard;
    } else if (!source.isEmpty()
        && source.stream()
            .flatMap(log -> log.subscriptions().stream())
            .noneMatch(each -> each.name().equals(letters.name()))) {
      consoleRemedy =
          "The group no longer exists. Start one of its consumers to replay them, or discard them";
      remedy = consoleRemedy + " with " + discard;
    } else {
      remedy =
          "Fix the cause, then run %s; to discard them instead, run %s"
              .formatted(command("replay", letters), discard);
      consoleRemedy = "Fix the cause, then replay them, or discard them";
    }
    String fact =
        "group %s of log %s has %s"
            .formatted(
                letters.name(), letters.log(), Words.count(letters.count(), "pending dead letter"));
    if (letters.redelivered() > 0 && letters.redelivered() < letters.count()) {
      fact += " (%s redelivered, which a replay skips)".formatted(letters.redelivered());
    }
    if (logs.getOrDefault(letters.deadLetterLog(), List.of()).stream()
        .anyMatch(Trims::isNearlyFull)) {
      fact +=
          ", and may lose them: log %s is near its size limit, at which its oldest records are trimmed"
              .formatted(letters.deadLetterLog());
    }
    String text =
        "%s; see `%s`. %s"
            .formatted(
                fact,
                SuggestedCommand.of("subscriptions dead-letters", letters.log(), letters.name()),
                remedy);
    return new Finding(
        text,
        letters.log(),
        letters.name(),
        letters.deadLetterLog(),
        fact + ". " + consoleRemedy,
        null);
  }

  /**
   * Gives advice for a dead-letter log that has a consumer group of its own. That group may retry
   * the records or only report them, and raftlog cannot tell which. The dead letters therefore
   * still cause a warning, but the warning must not recommend a replay, which might process them
   * twice.
   */
  private static String remedyWithReader(GroupsView.DeadLetters letters, GroupsView.Group reader) {
    long committed = Math.min(reader.committedOffset(), letters.endOffset());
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
        : "%s; in that case, clear the committed ones with %s"
            .formatted(text, command("discard --before " + committed, letters));
  }

  private static String command(String action, GroupsView.DeadLetters letters) {
    return "`%s`"
        .formatted(
            SuggestedCommand.of(
                "subscriptions " + action, letters.log(), letters.name(), letters.deadLetterLog()));
  }

  static Optional<String> idleWarning(GroupsView.Group group, List<NodeView.Log> replicas) {
    long lag =
        replicas.stream()
            .flatMap(log -> log.subscriptions().stream())
            .filter(each -> each.name().equals(group.name()))
            .mapToLong(SubscriptionStatus::lag)
            .max()
            .orElse(0);
    String subject = "group %s of log %s".formatted(group.name(), group.log());
    if (group.paused()) {
      return Optional.of(
          SubscriptionKind.of(group.name()) == SubscriptionKind.OUTBOX
              ? pausedOutbox(subject, group, replicas)
              : "%s is paused, and lags by %s".formatted(subject, Words.count(lag, "record")));
    }
    if (SubscriptionKind.of(group.name()) == SubscriptionKind.CONNECTOR) {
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
            .flatMap(log -> log.consumers().stream())
            .anyMatch(
                each ->
                    each.name().equals(group.name())
                        && each.state() != ConsumerStatus.State.STOPPED);
    String format =
        SubscriptionKind.of(group.name()) == SubscriptionKind.OUTBOX
            ? "%s lags by %s and has no consumer, so it holds back retention. Start the outbox's application. If the outbox was renamed and has no rows left, remove the group with `raftlog subscriptions remove`"
            : "%s lags by %s and has no consumer. Start its application, unless that reads with subscription(), which is not listed as a consumer";
    return hasConsumer || lag == 0
        ? Optional.empty()
        : Optional.of(format.formatted(subject, Words.count(lag, "record")));
  }

  private static String pausedOutbox(
      String subject, GroupsView.Group outbox, List<NodeView.Log> replicas) {
    return replicas.stream()
        .flatMap(log -> log.consumers().stream())
        .filter(each -> each.name().equals(outbox.name()))
        .flatMap(each -> Stream.ofNullable(each.outbox()))
        .map(NodeView.Outbox::backlog)
        .max(Long::compare)
        .map(
            rows ->
                "%s is paused, so its rows (%s so far) wait in the database"
                    .formatted(subject, rows))
        .orElseGet(() -> "%s is paused, so its rows wait in the database".formatted(subject));
  }
}
