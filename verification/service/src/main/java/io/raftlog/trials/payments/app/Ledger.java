package io.raftlog.trials.payments.app;

import io.raftlog.Codec;
import io.raftlog.Decider;
import io.raftlog.Message;
import io.raftlog.spring.RaftLogListener;
import io.raftlog.spring.RaftLogTemplate;
import java.util.List;
import java.util.Objects;
import org.springframework.stereotype.Service;

/** Books each payment in the event store, or declines it if it would overdraw its account. */
@Service
public class Ledger {
  public static final long OPENING_CENTS = 1_000;

  private final RaftLogTemplate template;
  private final Decider<Long> accounts;

  Ledger(RaftLogTemplate template) {
    this.template = template;
    accounts =
        template
            .decider(
                "accounts",
                Entry.class,
                () -> OPENING_CENTS,
                (cents, entry) -> cents + entry.cents())
            .withSnapshots(
                "snapshots", "cents-v1", Codec.TEXT.map(Long::valueOf, Object::toString));
  }

  @RaftLogListener(
      log = "payments",
      subscription = "ledger",
      concurrency = "4",
      deadLetterLog = "failed")
  void book(Payment payment) throws InterruptedException {
    if (payment.cents() <= 0) {
      throw new IllegalArgumentException("the amount must be positive: " + payment);
    }
    accounts.decide(
        payment.id(),
        List.of(payment.from(), payment.to()),
        payment.toString(),
        balances -> {
          long available = Objects.requireNonNull(balances.get(payment.from()));
          long cents = available < payment.cents() ? 0 : payment.cents();
          return List.of(
              entry(payment.from(), payment, -cents), entry(payment.to(), payment, cents));
        });
  }

  private Message entry(String account, Payment payment, long cents) {
    return template.typedMessage(new Entry(account, payment.id(), cents)).withTextKey(account);
  }
}
