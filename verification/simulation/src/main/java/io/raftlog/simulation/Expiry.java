package io.raftlog.simulation;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.EntryKind;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.RunCursor;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.invariants.CommittedLog;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Checks a committed log against a model of producer expiry and eviction. Every append in the log
 * must match the registration and the next sequence number that the model has for its producer.
 *
 * <p>A producer expires when it has been idle for the expiry time, measured in log time. When the
 * producer table is full, the least recently used producer is evicted. Once the log contains a
 * {@link ControlRun.Precedence}, registered producers are exempt from eviction, unless they fill
 * more than half of the table.
 */
final class Expiry {
  private static final class Known {
    long registration;
    long nextSequence;
    long usedNanos;
  }

  private final long expiryNanos;
  private final int maxProducers;

  /** The known producers by id, least recently used first. */
  private final LinkedHashMap<String, Known> producers = new LinkedHashMap<>();

  private boolean hasPrecedence;
  private long expired;
  private long evicted;

  Expiry(long expiryNanos, int maxProducers) {
    this.expiryNanos = expiryNanos;
    this.maxProducers = maxProducers;
  }

  void check(CommittedLog committed) {
    for (long index = 1; index <= committed.lastIndex(); index++) {
      ByteBuffer bytes = committed.at(index).entry().bytes();
      EntryHeader header = EntryLayout.header(bytes);
      expireIdle(header.logTimeNanos());
      if (header.kind() == EntryKind.RECORDS) {
        for (RunCursor run = committed.at(index).runs(); run.nextRun(); ) {
          apply(header, run);
        }
      }
    }
  }

  /** The number of producers that expired because they were idle. */
  long expired() {
    return expired;
  }

  /** The number of producers that were evicted because the table was full. */
  long evicted() {
    return evicted;
  }

  private void expireIdle(long logTime) {
    Iterator<Known> leastRecentFirst = producers.values().iterator();
    while (leastRecentFirst.hasNext()
        && logTime - leastRecentFirst.next().usedNanos >= expiryNanos) {
      leastRecentFirst.remove();
      expired++;
    }
  }

  private void apply(EntryHeader header, RunCursor run) {
    if (run.isControl()) {
      hasPrecedence |= run.control() instanceof ControlRun.Precedence;
      if (run.control() instanceof ControlRun.Registration registration) {
        Known known = use(registration.producer().toString(), header.logTimeNanos());
        Violation.unless(
            known.registration == 0 || known.registration == registration.replaces(),
            "Fencing",
            () -> "entry " + header.index() + " replaces " + registration.replaces());
        known.registration = header.index();
      }
      return;
    }
    Known known = use(run.producer().toString(), header.logTimeNanos());
    Violation.unless(
        known.registration == run.registration() && known.nextSequence == run.firstSequence(),
        "Expiry",
        () ->
            "entry "
                + header.index()
                + " has sequence "
                + run.firstSequence()
                + " of "
                + run.producer()
                + " under "
                + run.registration()
                + ", known are "
                + known.nextSequence
                + " under "
                + known.registration);
    known.nextSequence += run.count();
  }

  private Known use(String producer, long logTime) {
    Known known = producers.remove(producer);
    if (known == null) {
      known = new Known();
      while (producers.size() >= maxProducers) {
        long registered = producers.values().stream().filter(one -> one.registration != 0).count();
        boolean sparesRegistered = hasPrecedence && 2 * registered <= maxProducers;
        Map.Entry<String, Known> leastRecent =
            producers.entrySet().stream()
                .filter(one -> !sparesRegistered || one.getValue().registration == 0)
                .findFirst()
                .orElseThrow();
        producers.remove(leastRecent.getKey());
        evicted++;
      }
    }
    known.usedNanos = logTime;
    producers.put(producer, known);
    return known;
  }
}
