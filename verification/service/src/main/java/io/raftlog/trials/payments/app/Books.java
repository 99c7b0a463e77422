package io.raftlog.trials.payments.app;

import io.raftlog.spring.RaftLogListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/** The transactional listeners, which change the database exactly once. */
@Service
class Books {
  private final JdbcTemplate sql;

  Books(JdbcTemplate sql) {
    this.sql = sql;
  }

  @RaftLogListener(
      log = "accounts",
      subscription = "balances",
      concurrency = "4",
      transactional = true)
  void project(Entry entry) {
    sql.update(
        "INSERT INTO entry (account, payment, cents) VALUES (?, ?, ?)",
        entry.account(),
        entry.payment(),
        entry.cents());
    sql.update(
        "UPDATE balance SET cents = cents + ? WHERE account = ?", entry.cents(), entry.account());
  }

  /** The delay leaves records to handle during an outage, when no payment is accepted. */
  @RaftLogListener(
      log = "payments",
      subscription = "invoices",
      concurrency = "4",
      deadLetterLog = "failed",
      delay = "2s",
      transactional = true)
  void invoice(Payment payment) {
    sql.update("INSERT INTO invoice (payment, cents) VALUES (?, ?)", payment.id(), payment.cents());
  }
}
