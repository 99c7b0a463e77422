package io.raftlog.trials.payments;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.trials.payments.app.Entry;
import io.raftlog.trials.payments.app.Payment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Each test spoils a correct history in one way. */
class CheckerTest {
  private static final Payment PAID = new Payment("paid", "a", "b", 700);
  private static final Payment DECLINED = new Payment("declined", "a", "b", 400);
  private static final Payment INVALID = new Payment("invalid", "b", "a", -1);

  private final List<Payment> accepted = List.of(PAID, DECLINED, INVALID);
  private final List<Payment> relayed = new ArrayList<>(accepted);
  private final List<Entry> events =
      new ArrayList<>(
          List.of(
              new Entry("a", "paid", -700),
              new Entry("b", "paid", 700),
              new Entry("a", "declined", 0),
              new Entry("b", "declined", 0)));
  private List<Entry> projected = events;
  private Map<String, Long> balances = Map.of("a", 300L, "b", 1_700L);
  private List<String> invoices = List.of("paid", "declined");
  private List<String> receipts = invoices;
  private final List<History.Failed> deadLetters =
      new ArrayList<>(
          History.GROUPS.stream()
              .map(group -> new History.Failed(group, INVALID, "negative"))
              .toList());

  @Test
  void shouldAcceptAnyOrderBetweenDifferentAccounts() {
    assertThat(findings()).isEmpty();
    Collections.rotate(relayed, 1);
    assertThat(findings()).isEmpty();
  }

  @Test
  void shouldFindLostPayment() {
    relayed.remove(PAID);
    assertThat(findings()).containsExactly("LOST in outbox");
  }

  @Test
  void shouldFindPaymentThatNobodyMade() {
    relayed.add(new Payment("invented", "a", "b", 1));
    assertThat(findings()).containsExactly("UNEXPECTED in outbox");
  }

  @Test
  void shouldFindDuplicatedEffect() {
    invoices = List.of("paid", "declined", "paid");
    assertThat(findings()).containsExactly("DUPLICATED in invoices");
  }

  @Test
  void shouldFindReorderedEffects() {
    receipts = List.of("declined", "paid");
    assertThat(findings()).containsExactly("REORDERED in receipts");
  }

  @Test
  void shouldFindPaymentThatWasDecidedTwice() {
    events.addAll(List.of(new Entry("a", "paid", 0), new Entry("b", "paid", 0)));
    assertThat(findings()).containsExactly("DUPLICATED in ledger");
  }

  @Test
  void shouldFindEventThatWasNotProjected() {
    projected = events.subList(0, 3);
    assertThat(findings()).containsExactly("LOST in projection");
  }

  @Test
  void shouldFindOverdraft() {
    events.set(2, new Entry("a", "declined", -400));
    events.set(3, new Entry("b", "declined", 400));
    balances = Map.of("a", -100L, "b", 2_100L);
    assertThat(findings()).containsExactly("WRONG_DECISION in ledger");
  }

  @Test
  void shouldFindDebitWithoutCredit() {
    events.remove(3);
    assertThat(findings()).containsExactly("WRONG_DECISION in ledger");
  }

  @Test
  void shouldFindMoneyOnTheWrongAccount() {
    balances = Map.of("a", 301L, "b", 1_699L);
    assertThat(findings()).containsExactly("WRONG_BALANCE in projection");
  }

  @Test
  void shouldFindMoneyThatVanished() {
    balances = Map.of("a", 300L);
    assertThat(findings()).containsExactly("WRONG_TOTAL in projection");
  }

  @Test
  void shouldFindHealthyDeadLetter() {
    deadLetters.add(new History.Failed("receipts", PAID, "read-only transaction"));
    assertThat(findings()).containsExactly("HEALTHY_DEAD_LETTER in receipts");
  }

  @Test
  void shouldFindBadRecordThatIsNoDeadLetter() {
    deadLetters.remove(0);
    assertThat(findings()).containsExactly("LOST in dead letters of ledger");
  }

  private List<String> findings() {
    History history =
        new History(
            accepted, relayed, events, projected, balances, invoices, receipts, deadLetters);
    return Checker.check(history).stream()
        .map(finding -> finding.anomaly() + " in " + finding.stage())
        .toList();
  }
}
