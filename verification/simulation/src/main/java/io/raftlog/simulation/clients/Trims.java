package io.raftlog.simulation.clients;

import io.raftlog.Retention;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.internal.format.entry.TrimState;
import io.raftlog.internal.replica.log.Mark;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.Counters;
import io.raftlog.simulation.invariants.CommittedLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A model of retention, exact to the entry. Checks that a committed log trims no record that its
 * retention or a durable subscription keeps, unless a client has asked for that trim.
 */
final class Trims {
  private static final String RULE = "RetentionIsKept";

  private final CommittedLog committed;
  private final Retention ofOptions;

  /** For each offset passed to a manual trim, the commit index when it was first requested. */
  private final Map<Long, Long> calledOffsets = new HashMap<>();

  private final Set<Retention> calledRetentions = new HashSet<>();

  Trims(CommittedLog committed, Retention ofOptions) {
    this.committed = committed;
    this.ofOptions = ofOptions;
  }

  void called(long offset) {
    calledOffsets.putIfAbsent(offset, committed.lastIndex());
  }

  void called(Retention retention) {
    calledRetentions.add(retention);
  }

  /** Checks and counts all trim entries. */
  void check(Counters counters) {
    Positions positions = new Positions();
    List<Mark> places = new ArrayList<>(List.of(new Mark(0, 0, 0, 0)));
    long bytes = 0;
    for (long index = 1; index <= committed.lastIndex(); index++) {
      ByteBuffer entry = committed.at(index).entry().bytes();
      EntryHeader header = EntryLayout.header(entry);
      if (header.kind() == EntryKind.RECORDS) {
        bytes += header.length();
        for (RunCursor run = committed.at(index).runs(); run.nextRun(); ) {
          if (run.isControl() && run.control() instanceof ControlRun.OfSubscription control) {
            positions.add(index, control);
          }
        }
      }
      places.add(new Mark(index, header.endOffset(), bytes, header.logTimeNanos()));
      if (header.kind() == EntryKind.TRIM) {
        checkTrim(index, places, positions.lowest(), counters);
      }
    }
  }

  private void checkTrim(long index, List<Mark> places, long position, Counters counters) {
    TrimState before = committed.trimAt(index - 1);
    TrimState trim = committed.trimAt(index);
    long start = trim.startOffset();
    Violation.unless(start >= before.startOffset(), RULE, () -> trim + " follows " + before);
    if (!Objects.equals(trim.retention(), before.retention())) {
      counters.add("log.retentionChanges");
      Violation.unless(
          calledRetentions.contains(trim.retention()), RULE, () -> "no client asked for " + trim);
    }
    if (start == before.startOffset()) {
      return;
    }
    if (calledOffsets.getOrDefault(start, index) < index) {
      counters.add("log.trims.byHand");
      return;
    }
    counters.add("log.trims.byRetention");
    Retention retention = before.retentionOr(ofOptions);
    long kept = firstKept(retention, places, position);
    Violation.unless(
        start <= kept,
        RULE,
        () -> "entry " + index + " trims before " + start + ", " + retention + " keeps " + kept);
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
