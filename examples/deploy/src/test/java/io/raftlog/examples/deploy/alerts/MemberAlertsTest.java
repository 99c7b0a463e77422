package io.raftlog.examples.deploy.alerts;

import static io.raftlog.examples.deploy.alerts.Alert.ofGroup;
import static io.raftlog.examples.deploy.alerts.Alert.ofMembers;

import io.raftlog.DiskSpace;
import io.raftlog.NodeId;
import io.raftlog.spi.CertificateStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Members that stop, are partitioned, or have a bad certificate. */
@AlertScenarios
class MemberAlertsTest extends Scenario {
  private static final Alert UNREACHABLE = ofMembers("MemberUnreachable").with("peer", "n3");

  @Test
  void shouldNameAStoppedMemberUntilItReturns() throws Exception {
    cluster.stop("n3");
    recordBusy(LONG, ready(3).and(total(0, "peer_connected", "n3")));
    expectNow(UNREACHABLE);
    cluster.startMember("n3");
    recordBusy(3, ready(4).and(total(12, "peer_connected")));

    assertAlerts();
  }

  @Test
  void shouldRaiseOneAlertForALostMajorityAndKeepAlertingWhenTheLastMemberStops() throws Exception {
    loseMajority();
    expectNow(ofMembers("NoLeader"));
    cluster.stop("n1");
    recordIdle(1, ready(0));
    expectNow(ofMembers("NoLeader"));
    recordIdle(LONG, ready(0));

    assertAlerts(ofMembers("NoMetrics"));
  }

  @Test
  void shouldNotLetAClientHideThatAllMembersAreDown() throws Exception {
    Cluster.MEMBERS.forEach(cluster::stop);
    recordBusy(LONG, ready(0));

    assertAlerts(ofMembers("NoMetrics"));
  }

  @Test
  void shouldNotLetALostMajorityHideALowDisk() throws Exception {
    cluster.host("n1").diskLevel = DiskSpace.Level.LOW;
    awaitState(total(1, "disk_level"));
    loseMajority();

    assertAlerts(ofMembers("NoLeader"), ofMembers("DiskLow").with("member", "n1"));
  }

  @Test
  void shouldNotLetAPartitionedMemberAccuseOthersOrHideAStoppedGroup() throws Exception {
    abandonGroup("billing");
    cluster.network.isolate(new NodeId("n3"));
    Predicate<Scrape> partitioned =
        ready(3).and(total(0, "log_ready", "n3")).and(total(0, "peer_connected", "n3"));
    recordBusy(1, partitioned);
    recordBusy(
        LONG,
        partitioned.and(
            scrape ->
                scrape.sum("subscription_lag", "billing", "n1") > 0
                    && scrape.sum("subscription_lag", "billing", "n2") > 0));

    assertAlerts(UNREACHABLE, ofGroup("SubscriptionStuck", "billing"));
  }

  @Test
  void shouldReplaceTheCertificateWarningWhenTheCertificateExpires() throws Exception {
    // The clock of promtool starts at the epoch.
    Instant expiry = Instant.EPOCH.plus(Duration.ofMinutes(LONG + 5));
    cluster.host("n3").certificates =
        List.of(new CertificateStatus("CN=n3", expiry, Instant.EPOCH));
    recordIdle(LONG, total(1, "certificate_due"));
    expectNow(ofMembers("CertificateDue").with("member", "n3"));
    recordIdle(5, total(1, "certificate_due"));

    assertAlerts(ofMembers("CertificateExpired").with("member", "n3"));
  }

  @Test
  void shouldReportARejectedRenewal() throws Exception {
    Instant expiry = Instant.now().plus(Duration.ofDays(90));
    cluster.host("n3").certificates =
        List.of(new CertificateStatus("CN=n3", expiry, expiry, Optional.of("wrong key")));
    recordIdle(LONG, total(1, "certificate_refused"));

    assertAlerts(ofMembers("CertificateRefused").with("member", "n3"));
  }

  private void loseMajority() {
    cluster.stop("n2");
    cluster.stop("n3");
    recordBusy(LONG, ready(0).and(total(0, "leader_known", "n1")));
  }
}
