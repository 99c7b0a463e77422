package io.raftlog.trials.speed;

import io.raftlog.harness.faults.TcpProxy;
import io.raftlog.spring.RaftLogListener;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;

/** The handler of all contenders. It inserts one row for each order. Thread-safe. */
final class Billing {
  static final String SINGLE_LOG = "single";
  static final String BATCH_LOG = "batches";

  private static final String INSERT = "INSERT INTO invoice VALUES (?, ?)";

  record Order(long id, String item) {}

  /** The rate and the cost at which one backlog was drained. */
  record Turn(double recordsPerSecond, double roundTripsPerRecord) {}

  private record Call(int records, long startNanos, long roundTripsBefore) {}

  private final JdbcTemplate jdbc;
  private final TcpProxy link;
  private final List<Call> calls = Collections.synchronizedList(new ArrayList<>());

  Billing(JdbcTemplate jdbc, TcpProxy link) {
    this.jdbc = jdbc;
    this.link = link;
  }

  @RaftLogListener(log = SINGLE_LOG, subscription = "single", transactional = true)
  void bill(Order order) {
    billAll(List.of(order));
  }

  @RaftLogListener(log = BATCH_LOG, subscription = "batches", transactional = true, batch = true)
  void billAll(List<Order> orders) {
    calls.add(new Call(orders.size(), System.nanoTime(), link.roundTrips()));
    jdbc.batchUpdate(
        INSERT, orders.stream().map(order -> new Object[] {order.id(), order.item()}).toList());
  }

  int recordsInTurn() {
    return List.copyOf(calls).stream().mapToInt(Call::records).sum();
  }

  /** Measures from the start of the first call to the start of the last, after both have ended. */
  Turn endTurn() {
    Call first = calls.get(0);
    Call last = calls.get(calls.size() - 1);
    double records = recordsInTurn() - last.records;
    calls.clear();
    return new Turn(
        records * 1e9 / (double) (last.startNanos - first.startNanos),
        (double) (last.roundTripsBefore - first.roundTripsBefore) / records);
  }
}
