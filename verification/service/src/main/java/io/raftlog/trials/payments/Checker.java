package io.raftlog.trials.payments;

import io.raftlog.trials.payments.app.Entry;
import io.raftlog.trials.payments.app.Ledger;
import io.raftlog.trials.payments.app.Payment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the anomalies in the history of a drained service. An instance serves one call. */
final class Checker {
  enum Anomaly {
    HEALTHY_DEAD_LETTER,
    LOST,
    DUPLICATED,
    UNEXPECTED,
    REORDERED,
    WRONG_DECISION,
    WRONG_BALANCE,
    WRONG_TOTAL
  }

  /** An anomaly, the stage of the service that shows it, and its examples. */
  record Finding(Anomaly anomaly, String stage, List<?> examples) {
    @Override
    public String toString() {
      return "%s in %s (%d): %s"
          .formatted(anomaly, stage, examples.size(), examples.stream().limit(3).toList());
    }
  }

  private final History history;
  private final Map<String, Payment> valid = new LinkedHashMap<>();
  private final List<Finding> findings = new ArrayList<>();

  private Checker(History history) {
    this.history = history;
    history.accepted().stream()
        .filter(Checker::isValid)
        .forEach(payment -> valid.put(payment.id(), payment));
  }

  static List<Finding> check(History history) {
    Checker checker = new Checker(history);
    History.GROUPS.forEach(checker::checkDeadLetters);
    checker.checkEffects();
    checker.checkMoney();
    return checker.findings;
  }

  private static boolean isValid(Payment payment) {
    return payment.cents() > 0;
  }

  private void checkDeadLetters(String group) {
    var failed =
        history.deadLetters().stream().filter(record -> record.group().equals(group)).toList();
    report(
        Anomaly.HEALTHY_DEAD_LETTER,
        group,
        failed.stream().filter(record -> isValid(record.payment())));
    compare(
        "dead letters of " + group,
        history.accepted().stream().filter(payment -> !isValid(payment)).toList(),
        failed.stream().map(History.Failed::payment).filter(payment -> !isValid(payment)).toList(),
        Payment::from);
  }

  private void checkEffects() {
    List<String> ids = List.copyOf(valid.keySet());
    Function<String, String> payer = id -> Objects.requireNonNull(valid.get(id)).from();
    compare("outbox", history.accepted(), history.relayed(), Payment::from);
    compare("ledger", ids, decisions().stream().map(pair -> pair.get(0).payment()).toList(), payer);
    compare("projection", history.events(), history.projected(), Entry::account);
    compare("invoices", ids, history.invoices(), payer);
    compare("receipts", ids, history.receipts(), payer);
  }

  /** Groups the events into pairs, because a decision appends its debit and credit together. */
  private List<List<Entry>> decisions() {
    List<Entry> events = history.events();
    return IntStream.iterate(0, i -> i < events.size(), i -> i + 2)
        .mapToObj(i -> events.subList(i, Math.min(i + 2, events.size())))
        .toList();
  }

  /** Checks that each expected element occurs once, in order among the elements with its key. */
  private <T> void compare(
      String stage, List<T> expected, List<T> actual, Function<T, String> key) {
    Map<T, Integer> ranks = new HashMap<>();
    expected.forEach(element -> ranks.putIfAbsent(element, ranks.size()));
    Map<String, Integer> highestRanks = new HashMap<>();
    Set<T> seen = new HashSet<>();
    List<T> duplicated = new ArrayList<>();
    List<T> reordered = new ArrayList<>();
    for (T element : actual) {
      Integer rank = ranks.get(element);
      if (!seen.add(element)) {
        duplicated.add(element);
      } else if (rank != null && highestRanks.merge(key.apply(element), rank, Math::max) > rank) {
        reordered.add(element);
      }
    }
    report(Anomaly.LOST, stage, expected.stream().filter(element -> !seen.contains(element)));
    report(
        Anomaly.UNEXPECTED, stage, actual.stream().filter(element -> !ranks.containsKey(element)));
    report(Anomaly.DUPLICATED, stage, duplicated.stream());
    report(Anomaly.REORDERED, stage, reordered.stream());
  }

  /** Decides each payment again in the order of the log, and compares the resulting balances. */
  private void checkMoney() {
    Map<String, Long> changes = new HashMap<>();
    ToLongFunction<String> balance =
        account -> Ledger.OPENING_CENTS + changes.getOrDefault(account, 0L);
    List<List<Entry>> wrong = new ArrayList<>();
    for (List<Entry> decision : decisions()) {
      Payment payment = valid.get(decision.get(0).payment());
      if (payment != null) {
        long cents = payment.cents() <= balance.applyAsLong(payment.from()) ? payment.cents() : 0;
        Entry debit = new Entry(payment.from(), payment.id(), -cents);
        if (!decision.equals(List.of(debit, new Entry(payment.to(), payment.id(), cents)))) {
          wrong.add(decision);
        }
      }
      decision.forEach(entry -> changes.merge(entry.account(), entry.cents(), Long::sum));
    }
    report(Anomaly.WRONG_DECISION, "ledger", wrong.stream());
    report(
        Anomaly.WRONG_BALANCE,
        "projection",
        history.balances().entrySet().stream()
            .filter(row -> row.getValue() != balance.applyAsLong(row.getKey())));
    long surplus =
        history.balances().values().stream().mapToLong(cents -> cents - Ledger.OPENING_CENTS).sum();
    if (surplus != 0) {
      report(Anomaly.WRONG_TOTAL, "projection", Stream.of("off by " + surplus + " cents"));
    }
  }

  private void report(Anomaly anomaly, String stage, Stream<?> found) {
    List<?> examples = found.toList();
    if (!examples.isEmpty()) {
      findings.add(new Finding(anomaly, stage, examples));
    }
  }
}
