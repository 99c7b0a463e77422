package io.raftlog.trials.failover;

import io.raftlog.harness.Console;
import io.raftlog.harness.audit.Findings;
import io.raftlog.harness.audit.Ledger;
import io.raftlog.harness.audit.LogAudit;
import io.raftlog.trials.cluster.Cluster;
import io.raftlog.trials.cluster.Member;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/** Reads the logs of all nodes and checks them against the published records. */
final class Verifier {
  private final Console console;
  private final List<Ledger> ledgers;
  private final long published;
  private final int batch;

  /**
   * Creates a verifier.
   *
   * @param console prints progress and findings
   * @param ledgers the published records of all producers
   * @param batch the number of records in each read
   */
  Verifier(Console console, Collection<Ledger> ledgers, int batch) {
    this.console = console;
    this.ledgers = List.copyOf(ledgers);
    this.published = ledgers.stream().mapToLong(ledger -> ledger.source().count()).sum();
    this.batch = batch;
  }

  /** Waits until each node has all records, and checks its log. Blocks. */
  Findings verify(Cluster cluster) throws InterruptedException {
    Findings all = null;
    for (Member member : cluster.members()) {
      Findings findings = verify(member);
      console.say("%s: %s", member.id(), findings.describe());
      all = all == null ? findings : all.or(findings);
    }
    if (all == null) {
      throw new IllegalArgumentException("a cluster without members");
    }
    console.say(
        all.isClean() ? "all nodes hold the same log" : "the logs are NOT as they should be");
    return all;
  }

  private Findings verify(Member member) throws InterruptedException {
    AtomicLong consumed = new AtomicLong();
    return console.during(
        () ->
            String.format(
                Locale.ROOT,
                "consumed %,d of %,d records from %s, %d at a time",
                consumed.get(),
                published,
                member.id(),
                batch),
        () -> new LogAudit(ledgers).read(member.id(), member.log(), batch, consumed::set));
  }
}
