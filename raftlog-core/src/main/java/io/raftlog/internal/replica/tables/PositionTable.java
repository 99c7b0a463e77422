package io.raftlog.internal.replica.tables;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the position and the owner of each durable subscription. Its contents depend only on the
 * entries that were applied to it, in order, so all replicas have the same table at the same index.
 * Changed by the loop thread only; any thread may read it.
 *
 * <p>Unlike a producer, a subscription is never forgotten by itself: its reader may pause for a
 * month and then continue. So the number of subscriptions is bounded by refusing new ones.
 */
public final class PositionTable {
  /** Most durable subscriptions of a log. */
  public static final int MAX_SUBSCRIPTIONS = 1_000;

  /** The table's answer about a run that would change it. */
  public enum Answer {
    /** The run can be applied. */
    NEXT,
    /** The run has been applied, or what it should achieve already holds. */
    DONE,
    /** The subscription has another owner, or was removed: the run will never be applied. */
    FENCED,
    /** The table has {@link PositionTable#MAX_SUBSCRIPTIONS} subscriptions already. */
    FULL
  }

  private final Map<SubscriptionId, Subscribed> subscriptions;

  /** An empty table. */
  public PositionTable() {
    this(Map.of());
  }

  PositionTable(Map<SubscriptionId, Subscribed> subscriptions) {
    this.subscriptions = new ConcurrentHashMap<>(subscriptions);
  }

  /** A copy, which later changes of this table do not affect. */
  public PositionTable copy() {
    return new PositionTable(subscriptions);
  }

  /** The state of a subscription, or null if there is none. */
  public @Nullable Subscribed get(SubscriptionId subscription) {
    return subscriptions.get(subscription);
  }

  /** All subscriptions, sorted by name. */
  public List<SubscriptionId> ids() {
    return subscriptions.keySet().stream()
        .sorted(Comparator.comparing(SubscriptionId::toString))
        .toList();
  }

  /** Whether the table has as many subscriptions as it may have. */
  public boolean isFull() {
    return subscriptions.size() - (hasResults() ? 1 : 0) >= MAX_SUBSCRIPTIONS;
  }

  /**
   * Whether a commit has ever had results. That proves that all members understand them, even to a
   * node that has not heard some of them since its start.
   */
  public boolean hasResults() {
    return subscriptions.containsKey(SubscriptionId.RESULTS);
  }

  /** The lowest position of all subscriptions; {@code Long.MAX_VALUE} if there is none. */
  public long lowestPosition() {
    return subscriptions.values().stream()
        .mapToLong(Subscribed::position)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Whether a position is between two offsets, both inclusive. */
  public boolean hasPositionIn(long fromOffset, long toOffset) {
    return subscriptions.values().stream()
        .anyMatch(known -> known.position() >= fromOffset && known.position() <= toOffset);
  }

  /** Whether a state machine has claimed the log, which may then get internal records. */
  public boolean hasMachine() {
    return subscriptions.containsKey(SubscriptionId.SNAPSHOT);
  }

  /**
   * The latest start offset that keeps a state machine's newest snapshot and the commands after it.
   */
  public long trimLimit() {
    Subscribed snapshot = get(SubscriptionId.SNAPSHOT);
    return snapshot == null ? Long.MAX_VALUE : snapshot.position();
  }

  /** Checks a run. Changes nothing. */
  public Answer check(ControlRun.OfSubscription run) {
    Subscribed known = subscriptions.get(run.subscription());
    if (run instanceof ControlRun.Claim claim) {
      return checkClaim(claim, known);
    }
    if (run instanceof ControlRun.Position moved) {
      if (known == null || known.generation() != moved.generation()) {
        return Answer.FENCED;
      }
      return moved.position() <= known.position() ? Answer.DONE : Answer.NEXT;
    }
    if (known == null) {
      return Answer.DONE;
    }
    boolean owned = known.generation() == ((ControlRun.Removal) run).generation();
    return owned ? Answer.NEXT : Answer.FENCED;
  }

  private Answer checkClaim(ControlRun.Claim claim, @Nullable Subscribed known) {
    if (known == null && claim.replaces() != 0) {
      // The subscription was removed meanwhile. This claim cannot create it again, since it does
      // not know the position at which a new one should begin.
      return Answer.FENCED;
    }
    if (known == null) {
      return isFull() ? Answer.FULL : Answer.NEXT;
    }
    if (known.nonce() == claim.nonce()) {
      return Answer.DONE;
    }
    return known.generation() == claim.replaces() ? Answer.NEXT : Answer.FENCED;
  }

  /**
   * Applies a run.
   *
   * @throws IllegalStateException when {@link #check} does not answer NEXT
   */
  public void apply(ControlRun.OfSubscription run, long index) {
    Answer answer = check(run);
    if (answer != Answer.NEXT) {
      throw new IllegalStateException(
          "entry "
              + index
              + " holds "
              + run
              + ", which is "
              + answer
              + ": "
              + get(run.subscription()));
    }
    SubscriptionId id = run.subscription();
    Subscribed known = subscriptions.get(id);
    if (run instanceof ControlRun.Claim claim) {
      long position = known == null ? claim.position() : known.position();
      subscriptions.put(id, new Subscribed(index, claim.nonce(), position));
    } else if (run instanceof ControlRun.Position moved && known != null) {
      subscriptions.put(id, new Subscribed(known.generation(), known.nonce(), moved.position()));
      if (moved.count() > 0 && !hasResults()) {
        subscriptions.put(SubscriptionId.RESULTS, new Subscribed(index, 1, Long.MAX_VALUE));
      }
    } else {
      subscriptions.remove(id);
    }
  }
}
