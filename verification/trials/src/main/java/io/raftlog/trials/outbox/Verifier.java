package io.raftlog.trials.outbox;

import io.raftlog.examples.outbox.BillingTable;
import io.raftlog.harness.Console;
import io.raftlog.harness.audit.Findings;
import io.raftlog.harness.audit.Ledger;
import io.raftlog.harness.audit.LogAudit;
import io.raftlog.trials.cluster.Cluster;
import io.raftlog.trials.cluster.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks the data that the processes have stored, after all of them were killed. */
final class Verifier {
  private static final int BATCH = 1_000;

  private final Console console;
  private final Input input;

  Verifier(Console console, Input input) {
    this.console = console;
    this.input = input;
  }

  /** Opens the nodes' directories in this process, and reads each node's log. Blocks. */
  Findings logs(Path directory, Map<String, String> addresses) throws InterruptedException {
    List<Ledger> ledgers = List.of(input.ledger());
    List<Findings> all = new ArrayList<>();
    try (Cluster cluster = Cluster.start(directory, addresses)) {
      for (Member member : cluster.members()) {
        Findings found = new LogAudit(ledgers).read(member.id(), member.log(), BATCH, read -> {});
        console.say(
            "%s: %d lines lost, %d doubled, %d out of order, %d foreign records",
            member.id(), found.lost(), found.doubled(), found.misplaced(), found.foreign());
        all.add(found);
      }
    }
    return all.stream().reduce(Findings::or).orElseThrow();
  }

  /** Counts the HTTP statuses whose totals differ from those of the input. */
  int miscounted(SortedMap<String, Long> counts) {
    SortedMap<String, Long> expected = new TreeMap<>();
    for (int i = 0; i < input.count(); i++) {
      BillingTable.count(i, input.line(i), expected);
    }
    Set<String> statuses = new TreeSet<>();
    for (String name :
        List.of(expected, counts).stream().flatMap(m -> m.keySet().stream()).toList()) {
      if (name.endsWith(" requests")) {
        statuses.add(name.substring(0, name.indexOf(' ')));
      }
    }
    int wrong = 0;
    for (String status : statuses) {
      String counted = describe(status, counts);
      String correct = describe(status, expected);
      boolean same = counted.equals(correct);
      wrong += same ? 0 : 1;
      console.say("HTTP %s: %s%s", status, counted, same ? "" : ", BUT SHOULD BE " + correct);
    }
    return wrong;
  }

  private static String describe(String status, SortedMap<String, Long> counts) {
    return String.format(
        Locale.ROOT,
        "%,d requests, %,d bytes",
        counts.getOrDefault(status + " requests", 0L),
        counts.getOrDefault(status + " bytes", 0L));
  }
}
