package io.raftlog.admin.internal.deadletters;

import io.raftlog.RaftLog;
import io.raftlog.StartAt;
import io.raftlog.SubscribeOptions;
import io.raftlog.Subscription;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import io.raftlog.internal.shared.subscriptions.SubscriptionName;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks the dead-letter records that are replayed or discarded individually, before the group's
 * replay bookmark (the stored progress of bulk replays) has reached them. For each such record, the
 * dead-letter log gets a subscription, called a mark, whose name contains the offset. Owned by a
 * request's thread.
 *
 * <p>A bulk {@link Replay} processes one range of offsets at a time, called a window. All attempts
 * at a window must agree on which records to leave out, so replaying the record at offset N takes
 * these steps:
 *
 * <ol>
 *   <li>Claim {@code replay-end/@N/LOG/GROUP} at N.
 *   <li>Check that no window is open, and that the bookmark has not passed N.
 *   <li>Commit N + 1, which reserves the record. If a window has opened in the meantime, it fences
 *       this commit.
 *   <li>Append the copy, with a producer id that depends on N.
 *   <li>Create {@code replay/@N/LOG/GROUP}, and remove the reservation.
 * </ol>
 *
 * <p>Afterwards the bookmark moves to the group's oldest pending dead letter, so marks remain only
 * for records that were handled out of order.
 *
 * <p>Discarding a record omits step 4. It still needs the reservation, because a mark that appeared
 * during a window would shift the sequence numbers of that window's copies.
 */
final class SingleReplays {
  /**
   * The maximum number of marks for individually replayed records. A log allows 1,000
   * subscriptions, and most of them must remain for the consumers that write dead-letter records.
   */
  private static final int MAX_MARKS = 200;

  private final RaftLog deadLetterLog;
  private final DeadLetterSource source;
  private final AdminCall request;

  SingleReplays(RaftLog deadLetterLog, DeadLetterSource source, AdminCall request) {
    this.deadLetterLog = deadLetterLog;
    this.source = source;
    this.request = request;
  }

  /** The offsets whose replay or discard is complete. */
  Set<Long> done() {
    return offsets(SubscriptionKind.REPLAYED);
  }

  /** Whether the replay or discard of a record before an offset is running or was interrupted. */
  boolean hasReservationBefore(long until) {
    return offsets(SubscriptionKind.RESERVATION).stream().anyMatch(offset -> offset < until);
  }

  /** Whether the dead-letter log has no capacity for another mark. */
  boolean isFull() {
    return deadLetterLog.subscriptions().stream()
            .filter(each -> SubscriptionKind.of(each.name()) == SubscriptionKind.REPLAYED)
            .count()
        >= MAX_MARKS;
  }

  /** Throws if the dead-letter log has no capacity for another mark. */
  void checkCapacity() {
    if (isFull()) {
      throw new IllegalStateException(
          "log %s has reached the limit of %s dead letters that were replayed or discarded ahead of an older pending one; replay or discard the oldest ones first, or all remaining ones together"
              .formatted(deadLetterLog.id(), MAX_MARKS));
    }
  }

  /** Begins the replay of one record by claiming its reservation (step 1). */
  Subscription begin(long offset) throws IOException {
    return claim(SubscriptionKind.RESERVATION, offset);
  }

  /**
   * Marks a record as replayed or discarded, and removes its reservation (step 5). Returns false if
   * another request has taken over the reservation. That request may append a copy.
   */
  boolean finish(long offset, Subscription reservation) throws IOException {
    try {
      claim(SubscriptionKind.REPLAYED, offset).close();
    } catch (SubscriptionFencedException e) {
      // A concurrent request has created the same mark first.
    }
    // A removal also succeeds if the subscription is already gone.
    boolean exists = offsets(SubscriptionKind.RESERVATION).contains(offset);
    try {
      request.awaitChange(reservation.remove());
      return exists;
    } catch (SubscriptionFencedException e) {
      return false;
    }
  }

  /**
   * Fences the unfinished single replays between two offsets, so that they can no longer reserve
   * their records. Returns the offsets that were already reserved. Called when a replay window has
   * been opened.
   */
  Set<Long> fence(long from, long to) throws IOException {
    Set<Long> reserved = new HashSet<>();
    for (long offset : offsets(SubscriptionKind.RESERVATION)) {
      if (offset >= from && offset < to) {
        try (Subscription mark = claim(SubscriptionKind.RESERVATION, offset)) {
          if (mark.position() > offset) {
            reserved.add(offset);
          }
        }
      }
    }
    return reserved;
  }

  /** Removes the marks that the bookmark has passed. */
  void removeBefore(long bookmark) throws IOException {
    for (SubscriptionKind kind : List.of(SubscriptionKind.RESERVATION, SubscriptionKind.REPLAYED)) {
      for (long offset : offsets(kind)) {
        if (offset < bookmark) {
          try (Subscription mark = claim(kind, offset)) {
            request.awaitChange(mark.remove());
          }
        }
      }
    }
  }

  private Subscription claim(SubscriptionKind kind, long offset) throws IOException {
    return request.awaitChange(
        deadLetterLog.subscription(
            source.nameAt(kind, offset), StartAt.offset(offset), SubscribeOptions.DEFAULT));
  }

  private Set<Long> offsets(SubscriptionKind kind) {
    return deadLetterLog.subscriptions().stream()
        .map(SubscriptionStatus::name)
        .map(SubscriptionName::parse)
        .filter(name -> name.kind() == kind && source.isProgress(name))
        .map(SubscriptionName::offset)
        .collect(Collectors.toSet());
  }
}
