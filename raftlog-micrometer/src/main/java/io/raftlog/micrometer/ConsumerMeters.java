package io.raftlog.micrometer;

import io.micrometer.core.instrument.Tags;
import io.raftlog.ConsumerStatus;
import io.raftlog.ConsumerStatus.OutboxBacklog;
import io.raftlog.NodeId;
import io.raftlog.ProblemKind;
import io.raftlog.SubscriptionStatus;
import io.raftlog.internal.shared.LogReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The gauges for the running consumers of one log, including outbox relays. Not thread-safe. */
final class ConsumerMeters {
  private static final String GROUP = "subscription";
  private static final Set<ProblemKind> OUTSIDE_RAFTLOG =
      Set.of(ProblemKind.ENVIRONMENT, ProblemKind.INSTANCE);

  private final NodeId self;
  private final KeyedGauges<String> counts;
  private final KeyedGauges<Tags> blocked;
  private final KeyedGauges<String> outboxAges;

  ConsumerMeters(NodeMeters node, MeterGroup meters) {
    self = node.logs.id();
    // A client cannot see the consumers of other instances.
    MeterGroup ofMember = meters.onlyIf(node.isMember);
    counts =
        KeyedGauges.byTag(
            ofMember,
            "raftlog.subscription.consumers",
            "Consumers of the group on all nodes",
            GROUP);
    blocked =
        KeyedGauges.byTags(
            meters,
            "raftlog.consumer.blocked",
            "1 if a consumer on this node cannot make progress");
    outboxAges =
        new KeyedGauges<>(
            name -> ofMember.newGroup(GROUP, name),
            (row, millis) ->
                row.seconds(
                    "raftlog.subscription.outbox.age",
                    "How long the oldest due row of an outbox has been waiting",
                    () -> millis.doubleValue() / 1_000));
  }

  void show(List<SubscriptionStatus> subscriptions, List<ConsumerStatus> consumers) {
    Map<String, Long> byGroup = new HashMap<>();
    subscriptions.forEach(subscription -> byGroup.put(subscription.name(), 0L));
    Map<Tags, Long> flags = new HashMap<>();
    for (ConsumerStatus consumer : consumers) {
      byGroup.merge(consumer.name(), 1L, Long::sum);
      if (consumer.node().equals(self)) {
        Tags dependency = Tags.of(GROUP, consumer.name(), "cause", "dependency");
        Tags other = Tags.of(GROUP, consumer.name(), "cause", "other");
        flags.putIfAbsent(dependency, 0L);
        flags.putIfAbsent(other, 0L);
        if (consumer.state() == ConsumerStatus.State.BLOCKED) {
          flags.put(OUTSIDE_RAFTLOG.contains(consumer.problemKind()) ? dependency : other, 1L);
        }
      }
    }
    counts.show(byGroup);
    blocked.show(flags);
    showOutboxes(LogReport.outboxesOf(consumers));
  }

  private void showOutboxes(Map<String, OutboxBacklog> backlogs) {
    Map<String, Long> millis = new HashMap<>();
    backlogs.forEach((name, backlog) -> millis.put(name, backlog.oldestAge().toMillis()));
    outboxAges.show(millis);
  }
}
