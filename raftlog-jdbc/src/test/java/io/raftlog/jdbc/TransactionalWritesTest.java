package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeHandler;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.Events;
import io.raftlog.LogRecord;
import io.raftlog.Producer;
import io.raftlog.RaftLogClient;
import io.raftlog.junit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transactional consumer commits its transaction only when its handler's appends are stored. */
@Tag("slow")
class TransactionalWritesTest extends DatabaseFixture {
  @Override
  String createDatabase() {
    return "jdbc:h2:mem:" + UUID.randomUUID();
  }

  @Override
  String createOtherDatabase() {
    return createDatabase();
  }

  @BeforeEach
  void addTargetLog() {
    cluster.close();
    TestCluster.Builder builder = TestCluster.builder().nodes(1).log("orders").log("failed");
    cluster = closeLater(builder.log("invoices").indexKeys("invoices").start());
    log = cluster.log();
  }

  private List<String> invoices() {
    return cluster.records("invoices").stream().map(LogRecord::text).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldCommitAfterAnOutageOfTheTargetLog(boolean hasTimeout) {
    RaftLogClient target = cluster.addClient();
    Producer invoices = cluster.await(target.log("invoices").producer("billing"));
    ConsumeOptions options =
        hasTimeout ? ONE_ATTEMPT.withHandlerTimeout(Duration.ofSeconds(1)) : ONE_ATTEMPT;
    cluster.isolate(target);
    append("a");

    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            options,
            (connection, record) -> {
              assertThat(ConsumeHandler.attempt()).isOne();
              bill(connection, record);
              var unused = invoices.send(message(text(record)));
            });
    awaitPostponed(feed, "write to log invoices");

    assertThat(query("SELECT item FROM bills")).isEmpty();
    cluster.heal();
    assertBilled("a");
    assertThat(invoices()).containsExactly("a");
    assertThat(deadLetters()).isEmpty();
  }

  @Test
  void shouldRollBackAndRedeliverAfterAFailedAppend() {
    AtomicReference<Events> target = new AtomicReference<>(cluster.leader().events("orders"));
    append(items(0, 20));

    ConsumerFeed feed =
        db.consume(
            log,
            "billing",
            ONE_ATTEMPT,
            (connection, record) -> {
              bill(connection, record);
              var unused = target.get().appendRequest(text(record), message(text(record)));
            });
    awaitPostponed(feed, "has no key index");

    assertThat(query("SELECT item FROM bills")).isEmpty();
    target.set(cluster.leader().events("invoices"));
    assertBilled(items(0, 20));
    assertThat(invoices()).containsExactly(items(0, 20));
    assertThat(deadLetters()).isEmpty();
  }
}
