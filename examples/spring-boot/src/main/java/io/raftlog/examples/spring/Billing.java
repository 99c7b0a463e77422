package io.raftlog.examples.spring;

import io.raftlog.AppendResult;
import io.raftlog.LogRecord;
import io.raftlog.spring.RaftLogListener;
import io.raftlog.spring.RaftLogTemplate;
import io.raftlog.spring.RaftLogType;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Makes invoices in one process at a time, and counts them in all processes. */
@RestController
class Billing {
  @RaftLogType("invoice")
  record Invoice(long orderOffset, String shop, Instant orderedAt) {}

  private final RaftLogTemplate logs;
  private final AtomicLong billed = new AtomicLong();
  private long lastOrderOffset = -1;

  Billing(RaftLogTemplate logs) {
    this.logs = logs;
  }

  /** An order is done when its invoice is in the log. A blank order ends in the log "unbilled". */
  @RaftLogListener(
      log = "orders",
      subscription = "billing",
      deadLetterLog = "unbilled",
      noRetryOn = IllegalArgumentException.class)
  CompletableFuture<AppendResult> bill(String order, LogRecord record) {
    if (order.isBlank()) {
      throw new IllegalArgumentException("the order is blank");
    }
    return logs.append(
        "invoices",
        new Invoice(
            record.offset(), record.producerId(), Instant.ofEpochMilli(record.timestamp())));
  }

  /** After a crash an order may be billed again. The order's offset shows the repetition. */
  @RaftLogListener(log = "invoices", batch = true)
  void count(List<Invoice> invoices) {
    for (Invoice invoice : invoices) {
      if (invoice.orderOffset() > lastOrderOffset) {
        lastOrderOffset = invoice.orderOffset();
        billed.incrementAndGet();
      }
    }
  }

  @GetMapping("/billed")
  long billed() {
    return billed.get();
  }
}
