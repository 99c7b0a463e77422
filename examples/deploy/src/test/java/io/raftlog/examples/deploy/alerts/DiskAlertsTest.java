package io.raftlog.examples.deploy.alerts;

import static io.raftlog.examples.deploy.alerts.Alert.ofGroup;
import static io.raftlog.examples.deploy.alerts.Alert.ofMembers;

import io.raftlog.ClusterBackup;
import io.raftlog.DiskSpace;
import java.io.OutputStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Faults of the disk of member n3. */
@AlertScenarios
class DiskAlertsTest extends Scenario {
  private final Host host = cluster.host("n3");

  @Test
  void shouldRaiseOneAlertAtATimeWhileADiskFills() throws Exception {
    host.diskLevel = DiskSpace.Level.LOW;
    recordBusy(LONG, total(1, "disk_level"));
    expectNow(alert("DiskLow"));
    host.diskLevel = DiskSpace.Level.FULL;
    recordBusy(LONG, total(2, "disk_level").and(total(0, "leader", "n3")).and(ready(4)));

    assertAlerts(alert("DiskFull"));
  }

  @Test
  void shouldNotLetAMemberWithAnExhaustedDiskHideAStoppedGroup() throws Exception {
    abandonGroup("billing");
    awaitState(
        total(0, "subscription_consumers", "billing")
            .and(scrape -> cluster.member("n3").log("orders").subscriptions().size() == 2));
    host.diskLevel = DiskSpace.Level.EXHAUSTED;
    awaitState(total(3, "disk_level").and(total(0, "leader", "n3")));
    append(cluster.member("n1").log("orders")).join();
    recordBusy(
        LONG,
        scrape ->
            scrape.sum("subscription_lag", "billing", "n1") > 0
                && scrape.sum("subscription_lag", "billing", "n2") > 0);

    assertAlerts(alert("DiskFull"), ofGroup("SubscriptionStuck", "billing"));
  }

  @Test
  void shouldReportASlowDisk() throws Exception {
    host.delayWrites(Duration.ofMillis(800));
    double writes = cluster.scrape().sum("storage_write_seconds_count", "n3");
    recordWork(
        LONG,
        ready(4),
        () -> append(orders).join(),
        ready(4)
            .and(total(0, "storage_delay_seconds"))
            .and(scrape -> scrape.sum("storage_write_seconds_count", "n3") > writes));
    host.delayWrites(Duration.ZERO);

    assertAlerts(alert("DiskSlow"));
  }

  @Test
  void shouldReportAHungDisk() throws Exception {
    host.hang.flip();
    appendEverywhere();
    recordBusy(
        LONG, ready(3).and(scrape -> scrape.sum("storage_delay_seconds", "orders", "n3") > 5));

    assertAlerts(alert("DiskStuck"));
  }

  @Test
  void shouldReportAFailedDisk() throws Exception {
    host.isBroken = true;
    appendEverywhere();
    recordBusy(LONG, ready(3).and(total(0, "node_alive", "n3")));

    assertAlerts(alert("ReplicaStopped"));
  }

  @Test
  void shouldReportARepair() throws Exception {
    appendEverywhere();
    host.isCorrupt = true;
    // A backup reads from the disk instead of the cache.
    ClusterBackup.exportTo(cluster.member("n3"), OutputStream.nullOutputStream());
    recordBusy(LONG, ready(4).and(scrape -> scrape.sum("storage_repairs_total") > 0));

    assertAlerts(alert("StorageRepaired"));
  }

  private static Alert alert(String name) {
    return ofMembers(name).with("member", "n3");
  }
}
