package io.raftlog.examples.deploy.alerts;

import static io.raftlog.examples.deploy.alerts.Alert.ofClients;
import static io.raftlog.examples.deploy.alerts.Alert.ofMembers;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlog.ClientRights;
import io.raftlog.Producer;
import io.raftlog.ProducerFencedException;
import io.raftlog.SequenceGapException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Clients whose appends are rejected by a healthy cluster. */
@AlertScenarios
class ClientAlertsTest extends Scenario {
  @Test
  void shouldReportAFencedProducerEvenWhileAMemberIsDown() throws Exception {
    cluster.stop("n3");
    awaitState(ready(3).and(total(0, "peer_connected", "n3")));
    Producer first = orders.producer("checkout").join();
    cluster.member("n1").log("orders").producer("checkout").join().append(ORDER).join();
    Runnable append =
        () ->
            assertThatThrownBy(() -> first.append(ORDER).join())
                .hasCauseInstanceOf(ProducerFencedException.class);
    append.run();
    recordWork(
        LONG,
        total(1, "append_failures_total", "fenced", "web"),
        append,
        total(2, "append_failures_total", "fenced", "web"));

    assertAlerts(appendsFailing("fenced"), ofMembers("MemberUnreachable").with("peer", "n3"));
  }

  @Test
  void shouldRaiseOneAlertForAllClientsOfARevokedToken() throws Exception {
    cluster.startClient("web2");
    awaitState(ready(5));
    cluster.rights = Optional.empty();
    recordBusy(LONG, ready(3));

    assertAlerts(ofClients("ClientNotReady"));
  }

  @Test
  void shouldReportARevokedPermission() throws Exception {
    cluster.rights = Optional.of(ClientRights.of("shop").allow(ClientRights.Action.READ, "*"));
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> append(orders).handle((result, failure) -> failure != null).join());
    recordBusy(LONG, ready(4));

    assertAlerts(appendsFailing("denied"));
  }

  @Test
  void shouldRaiseOneAlertForAQuota() throws Exception {
    cluster.rights = Optional.of(ClientRights.of("batch").allowAll("*").withMaxProducers(1));
    cluster.stop("web");
    append(cluster.startClient("import").log("orders")).join();
    recordIdle(
        LONG, ready(4).and(scrape -> scrape.sum("client_quota_used", "batch", "producers") > 0));

    assertAlerts(
        ofMembers("ClientQuotaLow")
            .with("log", "orders")
            .with("principal", "batch")
            .with("quota", "producers"));
  }

  @Test
  void shouldRaiseOneAlertForFailuresThatTheClientAndItsMemberBothCount() throws Exception {
    orders.append("checkout", 0, ORDER).join();
    recordWork(
        LONG,
        ready(4),
        () ->
            assertThatThrownBy(() -> orders.append("checkout", 5, ORDER).join())
                .hasCauseInstanceOf(SequenceGapException.class),
        total(2, "append_failures_total", "sequence"));

    assertAlerts(appendsFailing("sequence"));
  }

  private static Alert appendsFailing(String reason) {
    return ofClients("AppendsFailing").with("log", "orders").with("reason", reason);
  }
}
