package io.raftlog.trials.payments;

import io.raftlog.trials.payments.app.Entry;
import io.raftlog.trials.payments.app.Payment;
import java.util.List;
import java.util.Map;

/**
 * Everything that the service has accepted and stored. Each list is in the order of its writes.
 *
 * @param accepted the payments that the customers made
 * @param relayed the log {@code payments}
 * @param events the log {@code accounts}
 * @param projected the table {@code entry}
 * @param balances the table of balances
 * @param invoices the payment ids in the table of invoices
 * @param receipts the payment ids in the table of receipts
 * @param deadLetters the log {@code failed}
 */
record History(
    List<Payment> accepted,
    List<Payment> relayed,
    List<Entry> events,
    List<Entry> projected,
    Map<String, Long> balances,
    List<String> invoices,
    List<String> receipts,
    List<Failed> deadLetters) {
  /** The consumer groups of the log {@code payments}. Each has a dead-letter log. */
  static final List<String> GROUPS = List.of("ledger", "invoices", "receipts");

  /** A dead-letter record. */
  record Failed(String group, Payment payment, String cause) {}
}
