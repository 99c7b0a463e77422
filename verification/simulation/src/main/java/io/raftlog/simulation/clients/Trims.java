package io.raftlog.simulation.clients;

import io.raftlog.NodeId;
import io.raftlog.Retention;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.entry.TrimState;
import io.raftlog.internal.replica.log.LogEntry;
import io.raftlog.internal.replica.log.Mark;
import io.raftlog.internal.replica.port.ReplicaConfig.RetentionOrigin;
import io.raftlog.internal.replica.trim.RetentionRules;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Counters;
import io.raftlog.simulation.cluster.TrimSettings;
import io.raftlog.simulation.invariants.CommittedLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A model of retention, exact to the entry. Checks that a committed log trims no record that its
 * stored retention or a majority of its voters keeps, unless a client has asked for that trim. A
 * minority does not count, because the leader may not have heard from it.
 */
final class Trims {
  private static final String RULE = "RetentionIsKept";

  /**
   * What the subscriptions need.
   *
   * @param position the lowest committed offset; {@code Long.MAX_VALUE} without subscriptions
   * @param releasedOffset the log's end when a subscription was last removed
   */
  private record Readers(long position, long releasedOffset) {
    /** A queue without a subscription keeps its new records for the next subscription. */
    long neededBy(Retention retention) {
      boolean isQueue = retention.age().isZero() && retention.minBytes() == 0;
      return isQueue && position == Long.MAX_VALUE ? releasedOffset : position;
    }
  }

  private final CommittedLog committed;
  private final TrimSettings settings;

  /** For each offset passed to a manual trim, the commit index when it was first requested. */
  private final Map<Long, Long> calledOffsets = new HashMap<>();

  private final Set<Retention> calledRetentions = new HashSet<>();
  private final Set<Retention> calledMinimums = new HashSet<>();

  Trims(CommittedLog committed, TrimSettings settings) {
    this.committed = committed;
    this.settings = settings;
  }

  void called(long offset) {
    calledOffsets.putIfAbsent(offset, committed.lastIndex());
  }

  void called(Retention retention) {
    calledRetentions.add(retention);
  }

  void calledToLengthen(Retention minimum) {
    calledMinimums.add(minimum);
  }

  /** Checks and counts all trim entries. */
  void check(Counters counters) {
    Positions positions = new Positions();
    List<Mark> places = new ArrayList<>(List.of(new Mark(0, 0, 0, 0)));
    long bytes = 0;
    long releasedOffset = 0;
    long term = 0;
    List<Membership> ofTerm = new ArrayList<>();
    for (long index = 1; index <= committed.lastIndex(); index++) {
      ByteBuffer entry = committed.at(index).entry().bytes();
      EntryHeader header = EntryLayout.header(entry);
      if (header.term() != term && !ofTerm.isEmpty()) {
        ofTerm.subList(0, ofTerm.size() - 1).clear();
      }
      term = header.term();
      Membership membership = LogEntry.parse(entry).extent().membership();
      if (membership != null) {
        ofTerm.add(membership);
      }
      if (header.kind() == EntryKind.RECORDS) {
        bytes += header.length();
        long offset = header.firstOffset();
        for (RunCursor run = committed.at(index).runs(); run.nextRun(); ) {
          if (run.isControl() && run.control() instanceof ControlRun.OfSubscription control) {
            boolean hadSubscription = positions.lowest() < Long.MAX_VALUE;
            positions.add(index, control);
            if (hadSubscription && positions.lowest() == Long.MAX_VALUE) {
              releasedOffset = offset;
            }
          }
          offset += run.count();
        }
      }
      places.add(new Mark(index, header.endOffset(), bytes, header.logTimeNanos()));
      if (header.kind() == EntryKind.TRIM) {
        checkTrim(index, places, new Readers(positions.lowest(), releasedOffset), ofTerm, counters);
      }
    }
  }

  private void checkTrim(
      long index, List<Mark> places, Readers readers, List<Membership> ofTerm, Counters counters) {
    TrimState before = committed.trimAt(index - 1);
    TrimState trim = committed.trimAt(index);
    long start = trim.startOffset();
    Violation.unless(start >= before.startOffset(), RULE, () -> trim + " follows " + before);
    if (!Objects.equals(trim.retention(), before.retention())) {
      counters.add("log.retentionChanges");
      if (!calledRetentions.contains(trim.retention())) {
        counters.add("log.retentionLengthenings");
        Violation.unless(
            isLengthening(before.retention(), trim.retention()),
            RULE,
            () -> "no client asked for " + trim + " after " + before);
      }
    }
    if (start == before.startOffset()) {
      return;
    }
    if (calledOffsets.getOrDefault(start, index) < index) {
      counters.add("log.trims.byHand");
      return;
    }
    counters.add("log.trims.byRetention");
    Predicate<Retention> keeps = each -> firstKept(each, places, readers.neededBy(each)) < start;
    Retention stored = before.retention();
    Violation.unless(
        stored == null ? !settings.retention().equals(Retention.FOREVER) : !keeps.test(stored),
        RULE,
        () ->
            "entry " + index + " trims before " + start + " under " + stored + " with " + readers);
    List<NodeId> objecting =
        ofTerm.get(ofTerm.size() - 1).voterIds().stream()
            .filter(
                voter ->
                    settings.declaredBy(voter).filter(keeps).isPresent()
                        || (stored == null && settings.originOn(voter) == RetentionOrigin.INITIAL))
            .toList();
    Violation.unless(
        ofTerm.stream().anyMatch(members -> hasMajorityWithout(members.voterIds(), objecting)),
        RULE,
        () ->
            "entry %s trims before %s, but %s keep more under %s with %s"
                .formatted(index, start, objecting, settings, readers));
    counters.add("log.retentionMix." + settings.mix());
  }

  /** Whether a call lengthens exactly the previous retention to the next. */
  private boolean isLengthening(@Nullable Retention previous, @Nullable Retention next) {
    return previous != null
        && calledMinimums.stream()
            .anyMatch(minimum -> RetentionRules.lengthened(previous, minimum).equals(next));
  }

  private static boolean hasMajorityWithout(List<NodeId> voters, List<NodeId> objecting) {
    return 2 * voters.stream().filter(objecting::contains).count() < voters.size();
  }

  private static long firstKept(Retention retention, List<Mark> places, long position) {
    int at = places.size() - 1;
    Mark end = places.get(at);
    while (at > 0
        && (end.bytes() - places.get(at).bytes() < retention.minBytes()
            || end.logTimeNanos() - places.get(at).logTimeNanos() < retention.age().toNanos())) {
      at--;
    }
    Mark expired = places.get(at);
    while (at > 0 && expired.bytes() - places.get(at).bytes() < retention.heldBytes()) {
      at--;
    }
    return Math.min(expired.endOffset(), Math.max(position, places.get(at).endOffset()));
  }
}
