package io.raftlog.simulation.tables;

import io.raftlog.simulation.checkers.Violation;
import io.raftlog.table.internal.Lease;
import java.util.ArrayDeque;

/** Checks the terms of one election. Owned by the run's thread. */
final class Terms {
  /** How many terms stay under observation, in case an expired term becomes valid again. */
  private static final int OBSERVED_TERMS = 4;

  private record Term(TableHost host, Lease lease) {}

  final String name;

  private final ArrayDeque<Term> recent = new ArrayDeque<>();

  Terms(String name) {
    this.name = name;
  }

  void begin(TableHost host, Lease lease) {
    long lastToken = recent.isEmpty() ? 0 : recent.getLast().lease.token();
    Violation.unless(
        lease.token() > lastToken,
        "TokensGrow",
        () -> name + ": token " + lease.token() + " follows " + lastToken);
    recent.add(new Term(host, lease));
    if (recent.size() > OBSERVED_TERMS) {
      recent.remove();
    }
  }

  /** Checks that only the newest term is valid. Terms of paused and crashed processes count too. */
  void check() {
    Term newest = recent.peekLast();
    for (Term term : recent) {
      if (term.lease.isValid() && !term.equals(newest)) {
        throw new Violation(
            "OneValidTerm",
            "%s: term %d of %s is valid although term %d has begun"
                .formatted(
                    name,
                    term.lease.token(),
                    term.host.process.session(),
                    recent.getLast().lease.token()));
      }
    }
  }

  boolean isLedBy(TableHost host) {
    return recent.stream().anyMatch(term -> term.host == host && term.lease.isValid());
  }
}
