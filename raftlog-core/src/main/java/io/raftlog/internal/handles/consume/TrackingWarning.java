package io.raftlog.internal.handles.consume;

import io.raftlog.ConsumerStatus;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.handles.consume.assignment.ConsumerHeartbeat;
import io.raftlog.internal.handles.consume.assignment.GroupMember;
import io.raftlog.internal.handles.consume.call.ConsumeCall;
import io.raftlog.internal.handles.consume.call.ConsumerPorts;
import io.raftlog.internal.handles.port.LogPort;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.support.ConsumerProblem;

/**
 * Warns about a consumer whose raftlog version is too old to record how far its database has
 * committed (the <i>confirmed offset</i>). A log's feature level excludes members of such a
 * version, but not clients. An old client cannot report the problem itself, so the members add the
 * warning to its status. Any thread may call the methods.
 */
final class TrackingWarning {
  private static final ConsumerProblem WARNING =
      ConsumerProblem.warning(
          "this instance runs an older version of raftlog that does not record what its database has confirmed, so a loss of its commits can go undetected. Upgrade the instance. If the database is restored or fails over meanwhile, seek the group to an offset before the lost commits");

  private TrackingWarning() {}

  /**
   * Whether a consumer's heartbeats must state that its version supports confirmed offsets, which
   * suppresses the warning. The flag is needed only if the consumer has an external store, or the
   * log tracks a store for its group.
   */
  static boolean knowsTracking(ConsumeCall call) {
    return call.options().store().isPresent()
        || isTracked(call.log(), call.group(), call.options().slices());
  }

  /** Returns a consumer's status, with the warning if it applies and there is no other problem. */
  static ConsumerStatus statusOf(ConsumerHeartbeat.Entry entry, ConsumerPorts ports) {
    ConsumerStatus status = entry.status();
    GroupMember member = entry.member();
    if (entry.attachment() == 0
        || entry.details().knowsTracking()
        || status.slices().isEmpty()
        || !status.problem().isEmpty()
        || ports
            .port(member.logId())
            .filter(log -> isTracked(log, SubscriptionId.of(member.name()), member.slices()))
            .isEmpty()) {
      return status;
    }
    return new ConsumerStatus(
        status.name(),
        status.node(),
        status.state(),
        status.slices(),
        status.handled(),
        status.failures(),
        status.deadLetters(),
        status.blockedOffset(),
        WARNING.text());
  }

  private static boolean isTracked(LogPort log, SubscriptionId group, int slices) {
    Subscribed first = log.positions().get(group.slice(0, slices));
    return first != null && first.isTracked();
  }
}
