package io.raftlog.trials.payments;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftlog.Consistency;
import io.raftlog.DeadLetter;
import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import io.raftlog.trials.payments.app.Entry;
import io.raftlog.trials.payments.app.Payment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.jdbc.core.JdbcTemplate;

/** Reads the logs and the database, and changes neither. Owned by the test's main thread. */
final class Auditor implements AutoCloseable {
  private static final int POLL_MILLIS = 500;

  private final ObjectMapper json = new ObjectMapper();
  private final Deployment deployment;
  private final RaftLogClient client;

  Auditor(Deployment deployment) {
    this.deployment = deployment;
    client = deployment.connect();
  }

  /** Waits for each stage of the service in turn. The customers must have finished. */
  void awaitDrained() throws InterruptedException {
    await(
        "the outbox to drain",
        () -> deployment.sql().queryForList("SELECT 1 FROM raftlog_outbox LIMIT 1").isEmpty());
    for (String group : History.GROUPS) {
      awaitGroup("payments", group);
    }
    awaitGroup("accounts", "balances");
  }

  private void awaitGroup(String logId, String name) throws InterruptedException {
    RaftLog log = client.log(logId);
    long end = retry(() -> log.endOffset(Consistency.LINEARIZABLE));
    await(
        "the consumer group %s to reach offset %d of %s".formatted(name, end, logId),
        () ->
            log.subscriptions().stream()
                .anyMatch(group -> group.name().equals(name) && group.position() >= end));
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    deployment
        .cluster()
        .await(
            what,
            () -> {
              if (condition.getAsBoolean()) {
                return true;
              }
              // The harness polls too often for a condition that opens a connection.
              LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
              return false;
            });
  }

  History read(List<Payment> accepted) throws InterruptedException {
    JdbcTemplate sql = deployment.sql();
    Map<String, Long> balances = new TreeMap<>();
    sql.query(
        "SELECT account, cents FROM balance",
        row -> {
          balances.put(row.getString(1), row.getLong(2));
        });
    return new History(
        accepted,
        readLog("payments", record -> parse(record, Payment.class)),
        readLog("accounts", record -> parse(record, Entry.class)),
        sql.query(
            "SELECT account, payment, cents FROM entry ORDER BY line",
            (row, number) -> new Entry(row.getString(1), row.getString(2), row.getLong(3))),
        balances,
        sql.queryForList("SELECT payment FROM invoice ORDER BY line", String.class),
        sql.queryForList("SELECT payment FROM receipt ORDER BY line", String.class),
        readLog("failed", this::deadLetter));
  }

  private <T> List<T> readLog(String logId, Function<LogRecord, T> parser)
      throws InterruptedException {
    RaftLog log = client.log(logId);
    long end = retry(() -> log.endOffset(Consistency.LINEARIZABLE));
    List<LogRecord> records = new ArrayList<>();
    while (records.size() < end) {
      records.addAll(retry(() -> log.read(records.size(), 1_000)).records());
    }
    return records.stream().map(parser).toList();
  }

  /** Retries a read, which can time out during an election or on a busy host. */
  private static <T> T retry(Supplier<CompletableFuture<T>> read) throws InterruptedException {
    return Waiting.forValue(
        "a member to serve a read",
        ProcessCluster.LIMIT,
        () -> {
          try {
            return Optional.of(read.get().join());
          } catch (CompletionException e) {
            if (Failure.of(e).retry() == Failure.Retry.NEVER) {
              throw e;
            }
            return Optional.empty();
          }
        });
  }

  private History.Failed deadLetter(LogRecord record) {
    return new History.Failed(
        DeadLetter.header(record, DeadLetter.SUBSCRIPTION).orElseThrow(),
        parse(record, Payment.class),
        DeadLetter.header(record, DeadLetter.ROOT_CAUSE)
            .or(() -> DeadLetter.header(record, DeadLetter.EXCEPTION))
            .orElse(""));
  }

  private <T> T parse(LogRecord record, Class<T> type) {
    try {
      return json.readValue(record.payloadBytes(), type);
    } catch (IOException e) {
      throw new TrialException("cannot parse " + record + ": " + e, e);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
