package io.raftlog.examples.deploy.alerts;

import static io.raftlog.examples.deploy.alerts.Alert.ofGroup;
import static io.raftlog.examples.deploy.alerts.Alert.ofMembers;

import io.raftlog.ConsumeOptions;
import io.raftlog.LogRecord;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Faults of the consumer group {@code billing}, which runs on the client. */
@AlertScenarios
class GroupAlertsTest extends Scenario {
  private static final Predicate<Scrape> BLOCKED =
      lagging("billing").and(total(4, "subscription_blocked", "billing"));

  @Test
  void shouldReportAHungHandler() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    orders.consume("billing", record -> release.await());
    append(orders).join();
    // A handler counts as hung after a minute of real time.
    recordBusy(LONG, BLOCKED);
    release.countDown();

    assertAlerts(ofGroup("ConsumerBlocked", "billing"));
  }

  @Test
  void shouldRaiseOneAlertForABadRecordAndAnotherForAGroupWithoutAConsumer() throws Exception {
    abandonGroup("mails");
    orders.consume("billing", GroupAlertsTest::reject);
    append(orders).join();
    recordBusy(LONG, BLOCKED.and(lagging("mails")));

    assertAlerts(ofGroup("ConsumerBlocked", "billing"), ofGroup("SubscriptionStuck", "mails"));
  }

  @Test
  void shouldReportGrowingLag() throws Exception {
    Semaphore permits = new Semaphore(0);
    orders.consume("billing", ConsumeOptions.DEFAULT.withMaxBatch(1), record -> permits.acquire());
    orders.appendMessages("import", 0, List.of(ORDER, ORDER)).join();
    recordWork(
        LONG,
        lagging("billing"),
        () -> {
          appendEverywhere();
          permits.release();
        },
        lagging("billing").and(total(4, "subscription_position", "billing")));
    permits.release(100);

    assertAlerts(ofGroup("GroupBehind", "billing"));
  }

  @Test
  void shouldKeepReportingADeadLetterDuringAnOutage() throws Exception {
    orders.consume(
        "billing",
        ConsumeOptions.DEFAULT.withDeadLetters("other").withAttempts(1),
        GroupAlertsTest::reject);
    append(orders).join();
    recordIdle(LONG, total(3, "subscription_dead_letters").and(total(0, "subscription_lag")));
    Alert deadLetters = ofGroup("DeadLetters", "billing").with("dead_letter_log", "other");
    expectNow(deadLetters);
    cluster.stop("n2");
    cluster.stop("n3");
    recordIdle(LONG, ready(0).and(total(0, "leader_known", "n1")));

    assertAlerts(deadLetters, ofMembers("NoLeader"));
  }

  @Test
  void shouldRaiseOneAlertForTrimmedRecords() throws Exception {
    abandonGroup("billing");
    append(orders).join();
    awaitState(total(4, "subscription_position", "shipping"));
    cluster.member("n1").log("orders").trimBefore(1).join();
    orders.consume("billing", record -> {});
    recordBusy(LONG, total(4, "subscription_blocked", "billing"));

    assertAlerts(ofGroup("RecordsLost", "billing"));
  }

  @Test
  void shouldReportAPauseOnlyAfterAnHour() throws Exception {
    orders.consume("billing", record -> {}).subscribed().join();
    orders.pause("billing").join();
    awaitState(total(4, "subscription_paused", "billing"));
    append(orders).join();
    recordBusy(59, lagging("billing"));
    expectNow();
    recordBusy(3, lagging("billing"));

    assertAlerts(ofGroup("GroupPaused", "billing"));
  }

  private static void reject(LogRecord record) {
    throw new IllegalStateException("bad order at offset " + record.offset());
  }
}
