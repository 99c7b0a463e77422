package io.raftlog.cli;

import io.raftlog.ConsumerStatus;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.GroupsView;
import io.raftlog.admin.internal.LetterHold;
import io.raftlog.admin.internal.NodeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes the consumer groups' backlog. Its warnings never change an exit code. */
final class GroupReport {
  /**
   * The lag above which a Kafka connector gets a warning: five times Connect's default offset flush
   * interval.
   */
  private static final Duration CONNECTOR_LAG = Duration.ofMinutes(5);

  private final GroupsView view;
  private final List<String> gaps;

  private GroupReport(GroupsView view, List<String> gaps) {
    this.view = view;
    this.gaps = gaps;
  }

  /** Queries the nodes in order. If none responds, the report is empty and says why. */
  static GroupReport fetch(List<Endpoint> nodes) {
    List<String> gaps = List.of();
    for (Endpoint node : nodes) {
      try {
        return new GroupReport(node.get(Endpoint.Query.of("groups"), GroupsView.class), List.of());
      } catch (Failure e) {
        gaps = List.of("cannot check for dead letters or paused groups: " + e.getMessage());
      }
    }
    return new GroupReport(new GroupsView(List.of(), List.of(), List.of()), gaps);
  }

  /**
   * Prints why the groups could not be fetched, for example because the nodes run an older version.
   * Prints nothing if they were fetched.
   */
  void printGaps(Terminal terminal) {
    gaps.forEach(terminal::note);
  }

  Optional<GroupsView.Group> group(String log, String name) {
    return view.groups().stream()
        .filter(each -> each.log().equals(log) && each.name().equals(name))
        .findAny();
  }

  @Nullable String lagTime(String log, String name) {
    return group(log, name).map(GroupsView.Group::lagMillis).map(Values::age).orElse(null);
  }

  /** Returns a group's number of pending dead-letter records, or null if it is unknown. */
  @Nullable Long deadLetters(String log, String name) {
    return !gaps.isEmpty() || !view.unmeasured().isEmpty()
        ? null
        : view.deadLetters().stream()
            .filter(each -> each.log().equals(log) && each.name().equals(name))
            .mapToLong(GroupsView.DeadLetters::count)
            .sum();
  }

  /** Returns the warnings about the logs that the nodes have reported. */
  List<String> warnings(Collection<NodeView> nodes) {
    Map<String, List<NodeView.Log>> logs =
        nodes.stream()
            .flatMap(node -> node.logs().stream())
            .collect(Collectors.groupingBy(NodeView.Log::log));
    List<String> warnings = new ArrayList<>();
    for (GroupsView.DeadLetters each : view.deadLetters()) {
      if (logs.containsKey(each.log()) || logs.containsKey(each.deadLetterLog())) {
        warnings.add(describe(each, logs.getOrDefault(each.log(), List.of())));
      }
    }
    for (GroupsView.Group group : view.groups()) {
      List<NodeView.Log> replicas = logs.get(group.log());
      if (replicas != null && LetterHold.parse(group.name()).isEmpty()) {
        idleWarning(group, replicas).ifPresent(warnings::add);
      }
    }
    warnings.addAll(
        Blockages.warnings(
            nodes, (log, name) -> group(log, name).filter(GroupsView.Group::paused).isPresent()));
    if (!view.unmeasured().isEmpty()) {
      warnings.add(
          "the node could not read the backlog of %s in time, including %s, so this report may be incomplete; repeat the command"
              .formatted(Values.count(view.unmeasured().size(), "log"), view.unmeasured().get(0)));
    }
    return warnings;
  }

  private static String describe(GroupsView.DeadLetters letters, List<NodeView.Log> source) {
    String target = Values.word(letters.deadLetterLog());
    String remedy =
        source.stream().anyMatch(log -> log.stateMachine() != null)
            ? "A log with a state machine accepts no replay, so handle them yourself and then trim "
                + target
            : "Fix the cause, then run `raftlog subscriptions replay %s %s %s`; add --from %s to discard them instead"
                .formatted(
                    Values.word(letters.log()),
                    Values.word(letters.name()),
                    target,
                    letters.endOffset());
    return "subscription %s of log %s has %s; see `raftlog read %s`. %s"
        .formatted(
            letters.name(),
            letters.log(),
            Values.count(letters.count(), "pending dead letter"),
            target,
            remedy);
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
                  Values.count(lag, "record"),
                  Values.word(group.log()),
                  Values.word(group.name())));
    }
    if (group.name().startsWith("connect/")) {
      // A Kafka connector is not listed as a consumer, and always lags until Connect has stored its
      // offsets. So warn only if the lag is older than CONNECTOR_LAG.
      return Optional.ofNullable(group.lagMillis())
          .filter(millis -> millis > CONNECTOR_LAG.toMillis())
          .map(
              millis ->
                  "%s lags by %s, of which the oldest is more than %s minutes old. Unless its Kafka connector is catching up, check the connector's status in Connect. If the connector was deleted, run `raftlog subscriptions remove`"
                      .formatted(subject, Values.count(lag, "record"), CONNECTOR_LAG.toMinutes()));
    }
    boolean hasConsumer =
        replicas.stream()
            .flatMap(log -> Blockages.consumers(log).stream())
            .anyMatch(
                each ->
                    each.name().equals(group.name())
                        && each.state() != ConsumerStatus.State.STOPPED);
    String format =
        group.name().startsWith("outbox/")
            ? "%s lags by %s and has no consumer, so it holds back retention. Start the outbox's application. If the outbox was renamed and has no rows left, remove the subscription with `raftlog subscriptions remove`"
            : "%s lags by %s and has no consumer. Start its application, unless that reads with subscription(), which is not listed as a consumer";
    return hasConsumer || lag == 0
        ? Optional.empty()
        : Optional.of(format.formatted(subject, Values.count(lag, "record")));
  }
}
