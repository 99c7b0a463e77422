package io.raftlog.cli;

import io.raftlog.ConsumerStatus;
import io.raftlog.ProblemKind;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.LetterHold;
import io.raftlog.admin.internal.NodeView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes blocked consumers and abandoned retention holds, each with the command that fixes it.
 */
final class Blockages {
  /**
   * Problems that are ordinary waits unless they block a consumer. They end by themselves, or when
   * the record goes to the dead-letter log.
   */
  private static final Set<ProblemKind> WAITS = Set.of(ProblemKind.DELAYED, ProblemKind.RECORD);

  private Blockages() {}

  private record Report(NodeView.Log log, NodeView.Consumer consumer) {}

  static List<String> of(Collection<NodeView> nodes) {
    return reports(nodes)
        .filter(each -> isBlocked(each.log(), each.consumer()))
        .map(each -> describe(each.log(), each.consumer()))
        .distinct()
        .toList();
  }

  /** Describes the problems of consumers that are not blocked, except for ordinary waits. */
  static List<String> warnings(Collection<NodeView> nodes, BiPredicate<String, String> isPaused) {
    return summarize(
        reports(nodes)
            .filter(
                each ->
                    needsWarning(each.consumer())
                        && !isPaused.test(each.log().log(), each.consumer().name())));
  }

  /** Describes the consumers that wait for a delay or a backoff, which explains their lag. */
  static List<String> waits(Collection<NodeView> nodes) {
    return summarize(
        reports(nodes)
            .filter(
                each ->
                    each.consumer().state() == ConsumerStatus.State.ACTIVE
                        && WAITS.contains(each.consumer().problemKind())));
  }

  private static List<String> summarize(Stream<Report> reports) {
    return reports
        .map(
            each ->
                "consumer %s of log %s on %s (%s): %s%s"
                    .formatted(
                        each.consumer().name(),
                        each.log().log(),
                        each.consumer().node(),
                        Terminal.cell(each.consumer().state()),
                        each.consumer().blockedOffset() == null
                            ? ""
                            : "retries offset %s after a backoff: "
                                .formatted(each.consumer().blockedOffset()),
                        each.consumer().problem()))
        .distinct()
        .toList();
  }

  private static boolean needsWarning(NodeView.Consumer consumer) {
    return consumer.state() != ConsumerStatus.State.BLOCKED
        && !consumer.problem().isEmpty()
        && !WAITS.contains(consumer.problemKind());
  }

  /**
   * Prefers the status from the node that runs the consumer, because others may have a stale copy.
   */
  private static Stream<Report> reports(Collection<NodeView> nodes) {
    Set<String> asked = nodes.stream().map(NodeView::node).collect(Collectors.toSet());
    List<Report> reports = new ArrayList<>();
    for (NodeView node : nodes) {
      for (NodeView.Log log : node.logs()) {
        consumers(log).stream()
            .filter(each -> each.node().equals(node.node()) || !asked.contains(each.node()))
            .forEach(each -> reports.add(new Report(log, each)));
      }
    }
    return reports.stream();
  }

  /**
   * Describes the retention holds whose group has no consumer. The view must contain all logs. An
   * older node reports no consumers, so its holds are ignored.
   */
  static List<String> ofHolds(NodeView node) {
    List<String> problems = new ArrayList<>();
    for (NodeView.Log letters : node.logs()) {
      for (SubscriptionStatus each : letters.subscriptions()) {
        LetterHold.parse(each.name())
            .filter(hold -> letters.consumers() != null && !hasConsumer(node, hold))
            .ifPresent(hold -> problems.add(describe(letters, each.name(), hold)));
      }
    }
    return problems;
  }

  private static boolean hasConsumer(NodeView node, LetterHold hold) {
    return node.logs().stream()
        .filter(log -> log.log().equals(hold.log()))
        .flatMap(log -> consumers(log).stream())
        .anyMatch(consumer -> consumer.name().equals(hold.subscription()));
  }

  private static String describe(NodeView.Log letters, String name, LetterHold hold) {
    return "consumer %s of log %s stopped while writing a dead letter, which prevents trimming of %s. Restart the consumer, or accept that this dead letter may be written twice: raftlog subscriptions remove %s %s --yes"
        .formatted(
            hold.subscription(),
            hold.log(),
            letters.log(),
            Values.word(letters.log()),
            Values.word(name));
  }

  static List<NodeView.Consumer> consumers(NodeView.Log log) {
    return Objects.requireNonNullElse(log.consumers(), List.of());
  }

  /**
   * Whether a consumer is still blocked. Its status may predate a skip that has moved the committed
   * offset past the failing record.
   */
  private static boolean isBlocked(NodeView.Log log, NodeView.Consumer consumer) {
    Long offset = consumer.blockedOffset();
    return consumer.state() == ConsumerStatus.State.BLOCKED
        && (offset == null
            || log.subscriptions().stream()
                .noneMatch(s -> s.name().equals(consumer.name()) && s.position() > offset));
  }

  private static String describe(NodeView.Log log, NodeView.Consumer consumer) {
    Long offset = consumer.blockedOffset();
    return "consumer %s of log %s is blocked on %s%s: %s%s"
        .formatted(
            consumer.name(),
            log.log(),
            consumer.node(),
            offset == null ? "" : " at offset " + offset,
            consumer.problem(),
            offset == null ? "" : ". " + remedy(log, consumer, offset));
  }

  private static String remedy(NodeView.Log log, NodeView.Consumer consumer, long offset) {
    String operands = Values.word(log.log()) + " " + Values.word(consumer.name());

    String command = "raftlog subscriptions skip %s %s --yes".formatted(operands, offset);
    return offset < log.startOffset()
        ? "To accept the loss of the trimmed records and continue: " + command
        : "Fix the cause, or drop the record: " + command;
  }

  /** Whether a batch handler hangs. The consumer then reports no offset to skip. */
  static boolean hangsInBatch(NodeView.Consumer consumer) {
    return consumer.problemKind().equals(ProblemKind.HUNG_HANDLER)
        && consumer.blockedOffset() == null;
  }
}
