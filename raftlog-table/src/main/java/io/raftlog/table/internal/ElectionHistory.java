package io.raftlog.table.internal;

import io.raftlog.StatusLine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers when each election was last written and when its last terms began, to describe the
 * elections to an operator. The history is not part of a snapshot, so it differs between members,
 * and no command may depend on it. Owned by the state machine's thread.
 */
final class ElectionHistory {
  /** An election keeps changing hands if this many terms have begun within the window. */
  private static final int UNSTABLE_TERMS = 6;

  private static final Duration MIN_WINDOW = Duration.ofMinutes(5);

  /** A lone candidate whose task fails begins a term about once per lease. */
  private static final int WINDOW_LEASES = 10;

  /** How far this member's clock may be ahead of the clock that stamped a renewal. */
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(10);

  private static final class Writes {
    final ArrayDeque<Long> termStartMillis = new ArrayDeque<>(UNSTABLE_TERMS);
    long lastMillis;
    long windowMillis = MIN_WINDOW.toMillis();
  }

  private final Map<String, Writes> byElection = new HashMap<>();

  /** Records a claim, renewal or release that was applied. */
  void record(Row before, Row after, long timestamp) {
    Writes writes = byElection.computeIfAbsent(after.key(), name -> new Writes());
    writes.lastMillis = timestamp;
    Owner owner = Owner.decode(after.value());
    if (owner == null || owner.equals(Owner.decode(before.value()))) {
      return;
    }
    writes.windowMillis = Math.max(MIN_WINDOW.toMillis(), WINDOW_LEASES * leaseMillis(owner));
    if (writes.termStartMillis.size() == UNSTABLE_TERMS) {
      writes.termStartMillis.removeFirst();
    }
    writes.termStartMillis.addLast(timestamp);
  }

  /** Returns at most {@code maxLines} lines, beginning with the unstable elections. */
  List<StatusLine> describe(Collection<Row> elections, long nowMillis, int maxLines) {
    int shown = elections.size() <= maxLines ? elections.size() : maxLines - 1;
    List<StatusLine> lines = new ArrayList<>();
    elections.stream()
        .filter(row -> isUnstable(row, nowMillis))
        .limit(shown)
        .forEach(row -> lines.add(warning(row, nowMillis)));
    elections.stream()
        .filter(row -> !isUnstable(row, nowMillis))
        .limit(shown - lines.size())
        .forEach(row -> lines.add(StatusLine.info(holder(row, nowMillis))));
    if (shown < elections.size()) {
      lines.add(
          StatusLine.info("%s more elections are not listed".formatted(elections.size() - shown)));
    }
    return lines;
  }

  private boolean isUnstable(Row election, long nowMillis) {
    Writes writes = byElection.get(election.key());
    return writes != null
        && writes.termStartMillis.size() == UNSTABLE_TERMS
        && nowMillis - writes.termStartMillis.getFirst() <= writes.windowMillis;
  }

  private StatusLine warning(Row election, long nowMillis) {
    return StatusLine.warning(
        "%s, and keeps changing hands: at least %s terms have begun recently. Its task may be failing; check the candidates' log output"
            .formatted(holder(election, nowMillis), UNSTABLE_TERMS));
  }

  private String holder(Row election, long nowMillis) {
    return "election %s %s"
        .formatted(
            election.key(),
            holder(Owner.decode(election.value()), byElection.get(election.key()), nowMillis));
  }

  private static String holder(@Nullable Owner owner, @Nullable Writes writes, long nowMillis) {
    if (owner == null) {
      return "has no holder";
    }
    if (writes == null) {
      return "was last held by %s (this member has seen no renewal)".formatted(owner.instance());
    }
    return nowMillis - writes.lastMillis > leaseMillis(owner) + CLOCK_SKEW.toMillis()
        ? "was last held by %s (its lease has expired)".formatted(owner.instance())
        : "is held by " + owner.instance();
  }

  private static long leaseMillis(Owner owner) {
    return Duration.ofNanos(owner.leaseNanos()).toMillis();
  }
}
