package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.StartAt;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a plain consumer group becomes transactional after a withdrawn canary. */
abstract class ConversionContract extends DatabaseFixture {
  private static final ConsumeOptions SLICED = QUICK.withSlices(2);

  private String name = "billing";
  private int end;

  @Test
  void shouldNotBlockAfterAWorkingCanary() {
    for (int round = 0; round < 2; round++) {
      handleOrders(startPlain());
      handleOrders(startBilling(SLICED));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotBlockAfterFailingCanaries(boolean hasHistory) {
    ConsumerFeed plain = startPlain();
    cluster.await(plain.subscribed());
    if (hasHistory) {
      handleOrders(plain);
    }
    stopBilling(plain);
    // The first canary creates the offset rows, and the second advances them.
    for (int round = 0; round < 2; round++) {
      runFailingCanary(SLICED);
      handleOrders(startPlain());
    }

    handleOrders(startBilling(SLICED));
  }

  @ParameterizedTest
  @ValueSource(strings = {"billing", "o'neil') OR ('%s' > '", "a\\'b`c\n\"é?"})
  void shouldNameARepairThatLosesAndRepeatsNothing(String group) throws SQLException {
    name = group;
    Sql.update(
        admin, "INSERT INTO raftlog_position VALUES ('orders', 'other', 1, 0, 0, -1, TRUE, 0)");
    handleOrders(startPlain());
    handleOrders(startUntracked(name, SLICED, DatabaseFixture::bill));
    handleOrders(startPlain());
    // The slices are left at different offsets, and with a backlog that makes their batches large.
    int held = end;
    appendOrders(40);
    ConsumerFeed plain =
        log.consume(
            name,
            SLICED,
            record -> {
              assertThat(record.offset()).isNotEqualTo(held);
              bill(admin, record);
            });
    cluster.await(() -> log.groups().get(0).committedOffsets().contains((long) end));
    stopBilling(plain);
    appendOrders(40);
    ConsumerFeed feed = db.consume(log, name, SLICED, DatabaseFixture::bill);
    awaitBlocked(feed, "Only without a restore");
    Matcher advice = Pattern.compile("`(UPDATE [^`]*)`").matcher("");
    cluster.await(() -> advice.reset(feed.status().problem()).find());

    try (Statement repair = admin.createStatement()) {
      assertThat(repair.executeUpdate(advice.group(1))).isEqualTo(2);
    }

    handleOrders(feed);
    assertThat(query("SELECT failed FROM raftlog_position")).containsOnly("-1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldWarnAgainstASeekIfTheBackupMayPredateTheConversion(boolean hadCanary)
      throws Exception {
    handleOrders(startPlain());
    if (hadCanary) {
      handleOrders(startBilling(SLICED));
      handleOrders(startPlain());
    }
    backUp();
    int firstMissing = end;
    handleOrders(startBilling(SLICED));
    restore();

    ConsumerFeed feed = startBilling(SLICED);

    awaitPostponed(feed, "applies records twice; see docs/operate/database-restore.md");
    db.moveTo(log, name, firstMissing);
    handleOrders(feed);
  }

  @Test
  void shouldDetectARestoreOfAGroupThatBecameTransactional() throws Exception {
    handleOrders(log.consume(name, QUICK, record -> bill(admin, record)));
    runFailingCanary(QUICK);
    backUp();
    handleOrders(startBilling(QUICK));
    restore();

    // No new record arrives, so only the confirmed offset can reveal the loss.
    ConsumerFeed feed = startBilling(QUICK);

    awaitBlocked(feed, "has lost commits from offset 10");
    cluster.await(log.seek(name, StartAt.offset(10)));
    handleOrders(feed);
  }

  private void runFailingCanary(ConsumeOptions options) {
    appendOrders(10);
    ConsumerFeed canary =
        db.consume(
            log,
            name,
            options,
            (connection, record) -> {
              throw new IllegalStateException("a bug");
            });
    awaitBlocked(canary, "IllegalStateException");
    stopBilling(canary);
  }

  private ConsumerFeed startPlain() {
    return log.consume(name, SLICED, record -> bill(admin, record));
  }

  private void appendOrders(int count) {
    append(items(end, end + count));
    end += count;
  }

  /** Lets a consumer handle some new orders, stops it, and expects one bill for each order. */
  private void handleOrders(ConsumerFeed feed) {
    appendOrders(10);
    cluster.awaitAsserted(
        () ->
            assertThat(query("SELECT DISTINCT item FROM bills"))
                .as("%s", feed.status())
                .hasSize(end));
    stopBilling(feed);
    assertThat(query("SELECT item FROM bills")).containsExactlyInAnyOrder(items(0, end));
  }
}
