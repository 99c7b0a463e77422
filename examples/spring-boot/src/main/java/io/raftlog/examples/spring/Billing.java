package io.raftlog.examples.spring;

import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.spring.RaftLogHeader;
import io.raftlog.spring.RaftLogListener;
import io.raftlog.spring.RaftLogTemplate;
import io.raftlog.spring.RaftLogType;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Creates and counts invoices. One process at a time creates them, and every process counts them.
 */
@RestController
class Billing {
  @RaftLogType("invoice")
  record Invoice(@Nullable String orderId, long orderOffset, String shop, Instant orderedAt) {
    /** Prefers the order id, because a restore gives the offsets of lost orders to new orders. */
    String idempotencyKey() {
      return orderId != null ? orderId : "offset-" + orderOffset;
    }
  }

  private final RaftLogTemplate logs;
  private final Set<String> billedOrders = ConcurrentHashMap.newKeySet();

  Billing(RaftLogTemplate logs) {
    this.logs = logs;
  }

  /**
   * Appends an invoice for an order. The order is committed only when the invoice is stored. A
   * blank order goes to the dead-letter log "unbilled".
   */
  @RaftLogListener(
      log = "orders",
      subscription = "billing",
      deadLetterLog = "unbilled",
      noRetryOn = IllegalArgumentException.class)
  void bill(String order, @RaftLogHeader("shop") @Nullable String shop, LogRecord record) {
    if (order.isBlank()) {
      throw new IllegalArgumentException("the order is blank");
    }
    var unused =
        logs.append(
            "invoices",
            new Invoice(
                record.keyText(),
                DeadLetter.originalOffset(record),
                shop != null ? shop : record.producerId(), // A numbered order has no header.
                Instant.ofEpochMilli(record.timestamp())));
  }

  /**
   * Counts the invoices. An order may be billed twice after a crash, so duplicates are detected by
   * their idempotency key. The highest offset would not suffice, because a replayed order is billed
   * after newer orders. A real service keeps these values under a primary key.
   */
  @RaftLogListener(log = "invoices", subscription = "", batch = true)
  void count(List<Invoice> invoices) {
    for (Invoice invoice : invoices) {
      billedOrders.add(invoice.idempotencyKey());
    }
  }

  @GetMapping("/billed")
  long billed() {
    return billedOrders.size();
  }
}
