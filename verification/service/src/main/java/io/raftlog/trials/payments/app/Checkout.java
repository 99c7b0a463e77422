package io.raftlog.trials.payments.app;

import io.raftlog.spring.RaftLogOutbox;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Accepts payments. It does not validate them, so that the listeners also receive bad records. */
@Service
public class Checkout {
  private final JdbcTemplate sql;
  private final RaftLogOutbox outbox;

  Checkout(JdbcTemplate sql, RaftLogOutbox outbox) {
    this.sql = sql;
    this.outbox = outbox;
  }

  /** Stores and publishes a payment. A retry has no further effect. */
  @Transactional
  public void accept(Payment payment) {
    if (sql.update("INSERT INTO payment VALUES (?) ON CONFLICT DO NOTHING", payment.id()) == 1) {
      outbox.addWithKey("payments", payment.from(), payment);
    }
  }
}
