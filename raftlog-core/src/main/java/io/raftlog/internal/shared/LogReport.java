package io.raftlog.internal.shared;

import io.raftlog.ConsumerStatus;
import io.raftlog.ConsumerStatus.OutboxBacklog;
import io.raftlog.GroupStatus;
import io.raftlog.LogStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogs;
import io.raftlog.SubscriptionStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The state of one log on a member or client, for the admin endpoint, Actuator and Micrometer. The
 * parts are read one after another, so they need not describe the same instant.
 */
public record LogReport(
    LogStatus status,
    List<SubscriptionStatus> subscriptions,
    List<GroupStatus> groups,
    List<ConsumerStatus> consumers,
    ReplicaReport replica) {
  private static final BinaryOperator<OutboxBacklog> OLDER =
      BinaryOperator.maxBy(Comparator.comparing(OutboxBacklog::oldestAge));

  /** Describes a log of a member or client. Does not block. */
  public static LogReport of(RaftLogs instance, RaftLog log) {
    return new LogReport(
        log.status(),
        log.subscriptions(),
        log.groups(),
        log.consumers(),
        ReplicaReport.of(instance, log.id()));
  }

  /**
   * Returns the backlogs of the outboxes that these consumers relay, by consumer group. If several
   * instances report an outbox, the count with the oldest row is used.
   */
  public static Map<String, OutboxBacklog> outboxesOf(List<ConsumerStatus> consumers) {
    Map<String, OutboxBacklog> byGroup = new TreeMap<>();
    for (ConsumerStatus consumer : consumers) {
      if (consumer.outboxBacklog().isPresent()) {
        byGroup.merge(consumer.name(), consumer.outboxBacklog().get(), OLDER);
      }
    }
    return byGroup;
  }
}
