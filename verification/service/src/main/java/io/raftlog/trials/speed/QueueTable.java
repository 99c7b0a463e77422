package io.raftlog.trials.speed;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftlog.trials.speed.Billing.Order;
import java.io.UncheckedIOException;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** A table of JSON jobs. Its worker deletes jobs and handles them in one transaction. */
record QueueTable(
    JdbcTemplate jdbc, TransactionTemplate transactions, ObjectMapper json, Billing billing) {
  private static final String TAKE =
      """
      DELETE FROM job
      WHERE id = ANY (ARRAY (SELECT id FROM job ORDER BY id LIMIT %s FOR UPDATE SKIP LOCKED))
      RETURNING payload
      """;

  void fill(List<Order> orders) {
    jdbc.batchUpdate(
        "INSERT INTO job VALUES (?, ?)",
        orders.stream()
            .map(order -> new Object[] {order.id(), json.valueToTree(order).toString()})
            .toList());
    jdbc.execute("ANALYZE job");
  }

  void drain(int jobs, int batchSize) {
    String take = TAKE.formatted(batchSize);
    for (int taken = 0; taken < jobs; taken += batchSize) {
      transactions.executeWithoutResult(
          status ->
              billing.billAll(
                  jdbc.query(
                      connection -> connection.prepareStatement(take),
                      (row, number) -> parse(row.getString(1)))));
    }
  }

  private Order parse(String payload) {
    try {
      return json.readValue(payload, Order.class);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
