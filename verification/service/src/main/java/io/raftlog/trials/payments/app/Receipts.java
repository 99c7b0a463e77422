package io.raftlog.trials.payments.app;

import io.raftlog.spring.RaftLogListener;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The usual kind of listener: it has no transaction, and calls a transactional service. */
@Service
@Profile("!worker")
class Receipts {
  private final Store store;

  Receipts(Store store) {
    this.store = store;
  }

  /** The delay leaves records to handle during an outage, when no payment is accepted. */
  @RaftLogListener(
      log = "payments",
      subscription = "receipts",
      concurrency = "4",
      deadLetterLog = "failed",
      delay = "2s")
  void issue(Payment payment) {
    store.save(payment);
  }

  @Service
  static class Store {
    private final JdbcTemplate sql;

    Store(JdbcTemplate sql) {
      this.sql = sql;
    }

    @Transactional
    public void save(Payment payment) {
      sql.update(
          "INSERT INTO receipt (payment, cents) VALUES (?, ?) ON CONFLICT DO NOTHING",
          payment.id(),
          payment.cents());
    }
  }
}
