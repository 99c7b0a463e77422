package io.raftlog.trials.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.examples.outbox.BillingTable;
import io.raftlog.harness.audit.Findings;
import io.raftlog.trials.CapturedConsole;
import io.raftlog.trials.Lines;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReportTest {
  private static final Findings CLEAN = found(0, 0, 0, 0);

  @Test
  void shouldNotBeCleanWhenAnyNodeIsWrong() {
    assertThat(report(CLEAN, 0).isClean()).isTrue();
    assertThat(report(CLEAN.or(found(1, 0, 0, 0)), 0).isClean()).isFalse();
    assertThat(report(found(0, 1, 0, 0).or(CLEAN), 0).isClean()).isFalse();
    assertThat(report(found(0, 0, 1, 0), 0).isClean()).isFalse();
    assertThat(report(found(0, 0, 0, 1), 0).isClean()).isFalse();
    assertThat(report(CLEAN, 1).isClean()).isFalse();
  }

  @Test
  void shouldCompareTheTotalsWithTheInput() {
    Input input = new Input(Lines.sample(), 50);
    SortedMap<String, Long> counted = new TreeMap<>();
    Verifier verifier = new Verifier(new CapturedConsole().console(), input);
    for (int i = 0; i < 49; i++) {
      BillingTable.count(i, input.line(i), counted);
    }
    assertThat(verifier.miscounted(counted)).isEqualTo(1);
    BillingTable.count(49, input.line(49), counted);
    assertThat(verifier.miscounted(counted)).isZero();
  }

  private static Findings found(long lost, long doubled, long misplaced, long foreign) {
    return new Findings(1, lost, doubled, 0, foreign, misplaced, "digest");
  }

  private static Report report(Findings findings, int miscounted) {
    return new Report(1, 1, 1, 1, 0, findings, miscounted, 1);
  }
}
