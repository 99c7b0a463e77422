package io.raftlog.simulation.invariants;

import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Counts majorities without the production code, which may be a mutant. */
final class Quorums {
  private Quorums() {}

  /**
   * Whether a majority of the voters agree. During a membership change, a majority of the old
   * voters must agree too (§6).
   */
  static boolean agree(@Nullable Membership membership, Predicate<Member> agrees) {
    return membership != null
        && isMajority(membership.voters(), agrees)
        && (membership.outgoing().isEmpty() || isMajority(membership.outgoing(), agrees));
  }

  private static boolean isMajority(List<Member> voters, Predicate<Member> agrees) {
    return 2 * voters.stream().filter(agrees).count() > voters.size();
  }
}
