package io.raftlog.internal.consumer.assignment;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides, on a log's leader, which consumer gets which slice of one subscription. Used only by the
 * timer's thread.
 *
 * <ol>
 *   <li>Unhealthy consumers get slices only if no consumer is healthy.
 *   <li>A slice stays with its consumer. A new leader learns the owners from the heartbeats.
 *   <li>A free slice goes to the {@linkplain Seniority established} consumer that has the fewest
 *       slices; ties go to the least loaded instance.
 *   <li>A consumer that has two slices more than another gives one up. A difference of one slice is
 *       enough if the first consumer's instance has far more slices in total.
 *   <li>A slice is assigned to its next owner only when no other consumer still holds it.
 * </ol>
 */
final class SliceAssignor {
  private static final long NO_CONSUMER = 0;

  /**
   * How many more slices, over all groups, one instance must have than another before a slice is
   * moved only to even out the instances.
   */
  private static final int LOAD_DIFFERENCE = 4;

  /** The slices of each consumer. */
  static final class Shares {
    private final Map<Long, BitSet> byId = new HashMap<>();

    BitSet of(GroupMember consumer) {
      return byId.computeIfAbsent(consumer.id(), id -> new BitSet());
    }
  }

  /** The id of the intended owner of each slice. */
  private long[] targets = new long[0];

  /**
   * For each slice count, the slices whose holder has reported to this leader. No unreachable
   * consumer can have a lease on these slices, so they can be reassigned safely; see {@link
   * Leases}.
   */
  private final Map<Integer, BitSet> accounted = new HashMap<>();

  private final Seniority seniority = new Seniority();
  private InstanceLoads loads = new InstanceLoads(Map.of());

  /**
   * Adds this group's slices to the per-instance slice counts of a new round. In its first round,
   * this assignor knows no owners yet and adds nothing.
   */
  void beginRound(InstanceLoads newLoads) {
    loads = newLoads;
    for (long target : targets) {
      loads.add(target, 1);
    }
  }

  /** Records the slices of a consumer that this leader has heard from since its election. */
  void accountFor(GroupMember consumer) {
    accounted.computeIfAbsent(consumer.slices(), count -> new BitSet()).or(consumer.held());
  }

  /**
   * Returns the slices of each consumer.
   *
   * @param live the consumers whose leases have not ended, in a stable order
   * @param isStored tests whether a slice count is the count that the log stores for this group
   * @param knowsAll false while a consumer that this node has not heard from may have a lease
   */
  Shares assign(List<GroupMember> live, IntPredicate isStored, boolean knowsAll, long nowNanos) {
    seniority.update(live, nowNanos);
    int slices = sliceCount(live, isStored);
    List<GroupMember> takers =
        prefer(
            live.stream().filter(each -> each.isWilling() && each.slices() == slices).toList(),
            GroupMember::isFit);
    Shares shares = new Shares();
    if (targets.length != slices) {
      LongStream.of(targets).forEach(target -> loads.add(target, -1));
      targets = new long[slices];
    }
    BitSet free = keepOwners(takers, shares);
    if (!knowsAll) {
      free.and(accounted.getOrDefault(slices, new BitSet()));
    }
    if (!takers.isEmpty()) {
      Comparator<GroupMember> byShare =
          Comparator.<GroupMember>comparingInt(each -> shares.of(each).cardinality())
              .thenComparingInt(loads::of);
      List<GroupMember> receivers = prefer(takers, each -> seniority.isEstablished(each, nowNanos));
      free.stream()
          .forEach(slice -> assignSlice(slice, Collections.min(receivers, byShare), shares));
      if (knowsAll) {
        balance(takers, receivers, byShare, shares);
      }
    }
    live.forEach(each -> withholdHeldByOthers(each, live, shares.of(each)));
    return shares;
  }

  /** Returns the consumers that pass a test, or all of them if none does. */
  private static List<GroupMember> prefer(List<GroupMember> all, Predicate<GroupMember> test) {
    List<GroupMember> preferred = new ArrayList<>(all);
    preferred.removeIf(test.negate());
    return preferred.isEmpty() ? all : preferred;
  }

  /**
   * Chooses the group's slice count. The stored count is kept as long as any consumer is configured
   * with it, so a rolling update changes it only once.
   */
  private static int sliceCount(List<GroupMember> live, IntPredicate isStored) {
    int largest = 0;
    for (GroupMember each : live) {
      if (each.isWilling()) {
        if (isStored.test(each.slices())) {
          return each.slices();
        }
        largest = Math.max(largest, each.slices());
      }
    }
    return largest;
  }

  /** Leaves each slice with its current owner, and returns the slices that have none. */
  private BitSet keepOwners(List<GroupMember> takers, Shares shares) {
    BitSet free = new BitSet();
    for (int slice = 0; slice < targets.length; slice++) {
      GroupMember owner = ownerOf(slice, takers);
      if (owner == null) {
        setTarget(slice, NO_CONSUMER);
        free.set(slice);
      } else {
        assignSlice(slice, owner, shares);
      }
    }
    return free;
  }

  private @Nullable GroupMember ownerOf(int slice, List<GroupMember> takers) {
    GroupMember holder = null;
    for (GroupMember each : takers) {
      if (each.id() == targets[slice]) {
        return each;
      }
      holder = holder == null && each.held().get(slice) ? each : holder;
    }
    return holder;
  }

  /**
   * Rebalances the slices. A slice is moved only after its consumer has reported that it holds the
   * slice. Otherwise an assignment that is still in flight could give the slice two owners.
   */
  private void balance(
      List<GroupMember> takers,
      List<GroupMember> receivers,
      Comparator<GroupMember> byShare,
      Shares shares) {
    while (true) {
      GroupMember poorest = Collections.min(receivers, byShare);
      GroupMember richest = Collections.max(takers, byShare);
      BitSet share = shares.of(richest);
      BitSet confirmed = (BitSet) share.clone();
      confirmed.and(richest.held());
      boolean isOverloaded = loads.of(richest) - loads.of(poorest) >= LOAD_DIFFERENCE;
      if (confirmed.isEmpty()
          || share.cardinality() - shares.of(poorest).cardinality() < (isOverloaded ? 1 : 2)) {
        return;
      }
      int slice = confirmed.length() - 1;
      share.clear(slice);
      assignSlice(slice, poorest, shares);
    }
  }

  private void assignSlice(int slice, GroupMember to, Shares shares) {
    setTarget(slice, to.id());
    shares.of(to).set(slice);
  }

  private void setTarget(int slice, long consumer) {
    if (targets[slice] != consumer) {
      loads.add(targets[slice], -1);
      loads.add(consumer, 1);
      targets[slice] = consumer;
    }
  }

  private static void withholdHeldByOthers(
      GroupMember consumer, List<GroupMember> live, BitSet share) {
    BitSet kept = (BitSet) share.clone();
    kept.and(consumer.held());
    for (GroupMember other : live) {
      if (other.slices() == consumer.slices()) {
        share.andNot(other.held());
      } else if (!other.held().isEmpty()) {
        share.clear();
      }
    }
    share.or(kept);
  }
}
