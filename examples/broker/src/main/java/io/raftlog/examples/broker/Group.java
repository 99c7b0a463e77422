package io.raftlog.examples.broker;

import io.raftlog.StateMachine;
import io.raftlog.examples.broker.proto.GroupStatus;
import io.raftlog.examples.broker.proto.Outcome;
import io.raftlog.examples.broker.proto.Receipt;
import io.raftlog.examples.broker.proto.Subscription;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The delivery state of one subscription's consumer group: which messages are acknowledged, leased
 * to a consumer, or due for redelivery. It stores offsets, but no payloads. Owned by the catalog's
 * thread.
 */
final class Group {
  /** The maximum number of unacknowledged messages. At this limit, only redeliveries are leased. */
  static final int MAX_OPEN = 1_000;

  private static final long NO_LEASE = -1;

  /**
   * A message that was leased but not yet acknowledged. The deadline is the end of its lease or
   * nack delay; a message without a deadline is due for redelivery.
   */
  private record Unacked(long lease, long deadline, int attempts) {
    boolean isDue() {
      return deadline == StateMachine.NEVER;
    }

    /**
     * Returns a copy that is due for redelivery. The copy keeps the lease id, so a late
     * acknowledgement is accepted until the message is leased again.
     */
    Unacked due() {
      return new Unacked(lease, StateMachine.NEVER, attempts);
    }
  }

  private final Subscription settings;
  private final NavigableMap<Long, Unacked> open = new TreeMap<>();

  /** The first offset that was never leased. */
  private long next;

  private long expired;

  // These values are derived from the open messages, and cached because they are read after
  // every command.
  private long nextDeadline = StateMachine.NEVER;
  private long firstDue = -1;

  Group(Subscription settings, long firstOffset) {
    this.settings = settings;
    next = firstOffset;
  }

  Subscription settings() {
    return settings;
  }

  boolean isPush() {
    return !settings.getPushUrl().isEmpty();
  }

  long nextDeadline() {
    return nextDeadline;
  }

  /** Returns whether any message before {@code endOffset} can be leased now. */
  boolean hasWork(long endOffset) {
    if (settings.getOrdered() && nextDeadline != StateMachine.NEVER) {
      return false;
    }
    return firstDue >= 0 ? firstDue < endOffset : next < endOffset && open.size() < MAX_OPEN;
  }

  /**
   * Leases consecutive messages before {@code endOffset}. Starts at the oldest message that is due
   * for redelivery, or otherwise at the first message that was never leased.
   */
  Outcome lease(long lease, int maxMessages, long endOffset, long nowMillis) {
    if (!hasWork(endOffset)) {
      return Outcome.getDefaultInstance();
    }
    Outcome.Builder leased = Outcome.newBuilder().setLease(lease);
    long deadline = nowMillis + settings.getLeaseSeconds() * 1_000L;
    long from = firstDue >= 0 ? firstDue : next;
    for (long offset = from; offset < Math.min(endOffset, from + maxMessages); offset++) {
      Unacked before = open.get(offset);
      boolean isFree = before == null ? offset == next && open.size() < MAX_OPEN : before.isDue();
      if (!isFree) {
        break;
      }
      int attempts = before == null ? 1 : before.attempts() + 1;
      open.put(offset, new Unacked(lease, deadline, attempts));
      next = Math.max(next, offset + 1);
      leased.addOffsets(offset).setAttempt(Math.max(attempts, leased.getAttempt()));
    }
    summarize();
    return leased.build();
  }

  List<Long> ack(Receipt receipt) {
    List<Long> offsets = offsetsOf(receipt);
    offsets.forEach(open::remove);
    summarize();
    return offsets;
  }

  List<Long> nack(Receipt receipt, long nowMillis) {
    long delayMillis = receipt.getDelaySeconds() * 1_000L;
    long deadline = delayMillis == 0 ? StateMachine.NEVER : nowMillis + delayMillis;
    List<Long> offsets = offsetsOf(receipt);
    for (long offset : offsets) {
      open.computeIfPresent(
          offset, (key, previous) -> new Unacked(NO_LEASE, deadline, previous.attempts()));
    }
    summarize();
    return offsets;
  }

  private List<Long> offsetsOf(Receipt receipt) {
    return open.entrySet().stream()
        .filter(entry -> entry.getValue().lease() == receipt.getLease())
        .map(Map.Entry::getKey)
        .filter(
            offset -> receipt.getOffsetsCount() == 0 || receipt.getOffsetsList().contains(offset))
        .toList();
  }

  /** Returns whether the receipt's lease is still active for any of the receipt's offsets. */
  boolean isLeased(Receipt receipt) {
    return receipt.getOffsetsList().stream()
        .map(open::get)
        .anyMatch(
            message ->
                message != null && message.lease() == receipt.getLease() && !message.isDue());
  }

  void endLeases(long nowMillis) {
    if (nextDeadline <= nowMillis) {
      open.replaceAll(
          (offset, message) -> message.deadline() <= nowMillis ? message.due() : message);
      summarize();
    }
  }

  /** Restarts delivery at {@code offset}, and invalidates all outstanding receipts. */
  void seek(long offset) {
    open.clear();
    next = offset;
    summarize();
  }

  /**
   * Skips the messages before {@code startOffset}, which retention has deleted. Unacknowledged
   * messages among them count as expired.
   */
  void skipTo(long startOffset) {
    expired += unacknowledgedBefore(startOffset);
    open.headMap(startOffset).clear();
    next = Math.max(next, startOffset);
    summarize();
  }

  GroupStatus status(long startOffset, long endOffset) {
    long deleted = unacknowledgedBefore(startOffset);
    return GroupStatus.newBuilder()
        .setSubscription(settings.getSubscription())
        .setPush(isPush())
        .setLag(unacknowledgedBefore(endOffset) - deleted)
        .setPosition(
            Math.max(startOffset, Objects.requireNonNullElse(open.ceilingKey(startOffset), next)))
        .setExpired(expired + deleted)
        .build();
  }

  private long unacknowledgedBefore(long offset) {
    return open.headMap(offset).size() + Math.max(0, offset - next);
  }

  private void summarize() {
    nextDeadline = StateMachine.NEVER;
    firstDue = -1;
    for (Map.Entry<Long, Unacked> entry : open.entrySet()) {
      nextDeadline = Math.min(nextDeadline, entry.getValue().deadline());
      if (firstDue < 0 && entry.getValue().isDue()) {
        firstDue = entry.getKey();
      }
    }
  }

  void save(DataOutputStream out) throws IOException {
    settings.writeDelimitedTo(out);
    out.writeLong(next);
    out.writeLong(expired);
    out.writeInt(open.size());
    for (Map.Entry<Long, Unacked> entry : open.entrySet()) {
      out.writeLong(entry.getKey());
      out.writeLong(entry.getValue().lease());
      out.writeLong(entry.getValue().deadline());
      out.writeInt(entry.getValue().attempts());
    }
  }

  static Group load(DataInputStream in) throws IOException {
    Group group = new Group(Subscription.parseDelimitedFrom(in), in.readLong());
    group.expired = in.readLong();
    for (int left = in.readInt(); left > 0; left--) {
      group.open.put(in.readLong(), new Unacked(in.readLong(), in.readLong(), in.readInt()));
    }
    group.summarize();
    return group;
  }
}
