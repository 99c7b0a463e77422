package io.raftlog.internal.shared.writes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.internal.shared.writes.CallBudget.Charge;
import io.raftlog.internal.shared.writes.CallBudget.OfLog;
import io.raftlog.internal.support.FakeLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallBudgetTest {
  private static final int KIB = 1 << 10;
  private static final int MAX_KIB = 16 << 10;

  private final CallBudget budget = new CallBudget((long) MAX_KIB * KIB);

  @Test
  void shouldLetABusyLogUseWhatIdleLogsDoNot() {
    List<OfLog> logs = Stream.generate(this::log).limit(200).toList();

    assertThat(fill(logs.get(0), KIB)).hasSize(MAX_KIB * 3 / 4);
  }

  @Test
  void shouldKeepCapacityForAHealthyLogBesideManyStuckLogs() {
    fill(log(), KIB);
    assertThat(fill(log(), KIB)).as("the second log").hasSizeGreaterThan(MAX_KIB / 16);

    for (int stuck = 0; stuck < 100; stuck++) {
      assertThat(fill(log(), KIB)).isNotEmpty();
    }
  }

  @Test
  void shouldStayWithinTheBudgetHoweverManyLogsAreStuck() {
    long calls = Stream.generate(() -> fill(log(), KIB)).limit(10_000).mapToLong(List::size).sum();

    assertThat(calls).isBetween(MAX_KIB - 1L, MAX_KIB + 1L);
  }

  @Test
  void shouldAcceptOneOversizedCallWithoutTakingTheCapacityOfOthers() {
    long oversized = 2L * MAX_KIB * KIB;
    OfLog other = log();

    List<Charge> first = fill(log(), oversized);

    assertThat(first).hasSize(1);
    assertThat(other.tryCharge(oversized, oversized)).isNull();
    assertThat(fill(log(), KIB)).hasSize(MAX_KIB * 3 / 4);
    first.get(0).release();
    assertThat(other.tryCharge(oversized, oversized)).isNotNull();
  }

  @Test
  void shouldApplyTheLimitsOfALogExceptToItsOnlyCall() {
    assertThat(fill(budget.ofLog(new FakeLimits("few", 3, 1_000, 0)), 1)).hasSize(3);
    assertThat(fill(budget.ofLog(new FakeLimits("small", 100, 1_000, 0)), 200)).hasSize(5);

    OfLog log = budget.ofLog(new FakeLimits("large", 100, 1_000, 0));
    assertThat(fill(log, 1_001)).hasSize(1);
    assertThat(log.rejection()).hasMessageContaining("log large: 1 appends of 1001 bytes");
  }

  @Test
  void shouldHaveItsWholeCapacityAgainAfterAllOutcomes() {
    OfLog log = log();
    List<Charge> all = fill(log, KIB);
    all.add(log.charge(KIB, KIB));
    all.addAll(fill(log(), 4L * MAX_KIB * KIB));
    all.addAll(fill(log(), KIB));
    all.forEach(Charge::release);
    CompletableFuture<String> call = new CompletableFuture<>();
    assertThat(log.tryCall(KIB, KIB, () -> call)).isSameAs(call);
    assertThat(log.calls()).isOne();
    call.cancel(false);
    assertThatThrownBy(() -> log.tryCall(KIB, KIB, () -> List.of(call).get(1)))
        .isInstanceOf(IndexOutOfBoundsException.class);

    assertThat(fill(log, KIB)).hasSize(MAX_KIB * 3 / 4);
    assertThat(fill(log(), KIB)).hasSize(MAX_KIB / 12);
  }

  private OfLog log() {
    return budget.ofLog(FakeLimits.DEFAULT);
  }

  private static List<Charge> fill(OfLog log, long bytes) {
    List<Charge> charges = new ArrayList<>();
    for (Charge next; (next = log.tryCharge(bytes, bytes)) != null; ) {
      charges.add(next);
    }
    return charges;
  }
}
